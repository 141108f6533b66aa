! Limited schemes, with the operators that docs/how-to/schemes.md shows.
module limited
  implicit none
contains
  subroutine muscl_minmod(n, q, face)
    integer, intent(in) :: n
    real, intent(in) :: q(n)
    real, intent(inout) :: face(n)
    integer :: i
    real :: behind, ahead, slope
    do i = 2, n - 1
      behind = q(i) - q(i-1)
      ahead = q(i+1) - q(i)
      slope = (sign(0.5, behind) + sign(0.5, ahead))*min(abs(behind), abs(ahead))
      != stencil interp(dim=1, at=1/2, order=2, points=-1..1, cells, limited) :: q
      face(i) = q(i) + slope/2
    end do
  end subroutine muscl_minmod

  subroutine muscl_koren(n, q, u, flux)
    integer, intent(in) :: n
    real, intent(in) :: q(n), u(n)
    real, intent(inout) :: flux(n)
    integer :: i
    real :: far, own, next, r
    do i = 2, n - 2
      if (u(i) > 0) then
        far = q(i-1); own = q(i); next = q(i+1)
      else
        far = q(i+2); own = q(i+1); next = q(i)
      end if
      r = (next - own + 1e-20)/(own - far + 1e-20)
      != stencil u*interp(dim=1, at=1/2, order=3, points=-1..2, cells, limited) :: q
      flux(i) = u(i)*(own + max(0.0, min(2*r, (1 + 2*r)/3, 2.0))*(own - far)/2)
    end do
  end subroutine muscl_koren

  subroutine weno5(n, q, face)
    integer, intent(in) :: n
    real, intent(in) :: q(n)
    real, intent(inout) :: face(n)
    integer :: i
    real :: p(3), beta(3), w(3)
    do i = 3, n - 2
      p(1) = (2*q(i-2) - 7*q(i-1) + 11*q(i))/6
      p(2) = (-q(i-1) + 5*q(i) + 2*q(i+1))/6
      p(3) = (2*q(i) + 5*q(i+1) - q(i+2))/6
      beta(1) = 13*(q(i-2) - 2*q(i-1) + q(i))**2/12 + (q(i-2) - 4*q(i-1) + 3*q(i))**2/4
      beta(2) = 13*(q(i-1) - 2*q(i) + q(i+1))**2/12 + (q(i-1) - q(i+1))**2/4
      beta(3) = 13*(q(i) - 2*q(i+1) + q(i+2))**2/12 + (3*q(i) - 4*q(i+1) + q(i+2))**2/4
      w = [0.1, 0.6, 0.3]/(beta + 1e-6)**2
      != stencil interp(dim=1, at=1/2, order=5, points=-2..2, cells, limited) :: q
      face(i) = sum(w*p)/sum(w)
    end do
  end subroutine weno5

  subroutine weno_z(n, q, face)
    integer, intent(in) :: n
    real, intent(in) :: q(n)
    real, intent(inout) :: face(n)
    integer :: i
    real :: p(3), beta(3), w(3)
    do i = 3, n - 2
      p(1) = (2*q(i-2) - 7*q(i-1) + 11*q(i))/6
      p(2) = (-q(i-1) + 5*q(i) + 2*q(i+1))/6
      p(3) = (2*q(i) + 5*q(i+1) - q(i+2))/6
      beta(1) = 13*(q(i-2) - 2*q(i-1) + q(i))**2/12 + (q(i-2) - 4*q(i-1) + 3*q(i))**2/4
      beta(2) = 13*(q(i-1) - 2*q(i) + q(i+1))**2/12 + (q(i-1) - q(i+1))**2/4
      beta(3) = 13*(q(i) - 2*q(i+1) + q(i+2))**2/12 + (3*q(i) - 4*q(i+1) + q(i+2))**2/4
      w = [0.1, 0.6, 0.3]*(1 + (abs(beta(1) - beta(3))/(beta + 1e-20))**2)
      != stencil interp(dim=1, at=1/2, order=5, points=-2..2, cells, limited) :: q
      face(i) = sum(w*p)/sum(w)
    end do
  end subroutine weno_z
end module limited
