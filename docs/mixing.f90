! Vertical mixing of a tracer, one column at a time.
module mixing
  implicit none
contains
  subroutine mix(nx, nz, dt, kappa, dz, q)
    integer, intent(in) :: nx, nz
    real(8), intent(in) :: dt, kappa(nx,nz), dz(nz)
    real(8), intent(inout) :: q(nx,nz)
    real(8) :: flux(0:nz)
    integer :: i, k
    do i = 1, nx
      flux(0) = 0
      flux(nz) = 0
      do k = 1, nz - 1
        flux(k) = max(kappa(i,k), 1d-5)*(q(i,k+1) - q(i,k))
      end do
      do k = 1, nz
        q(i,k) = q(i,k) + dt*(flux(k) - flux(k-1))/dz(k)
      end do
    end do
  end subroutine
end module
