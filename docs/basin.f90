! Linear shallow-water waves in a closed basin, with two bugs for docs/tutorial.md.
module basin
  implicit none
  real, parameter :: g = 9.81
contains
  subroutine step(nx, ny, dt, dx, dy, depth, eta, u, v)
    integer, intent(in) :: nx, ny
    real, intent(in) :: dt, dx, dy, depth(nx, ny)
    real, intent(inout) :: eta(nx, ny), u(0:nx, ny), v(nx, 0:ny)
    real :: fx(0:nx, ny), fy(nx, 0:ny)
    integer :: i, j

    fx = 0
    fy = 0
    do j = 1, ny
      do i = 1, nx - 1
        u(i,j) = u(i,j) - g*dt*(eta(i+1,j) - eta(i,j))/dx
        fx(i,j) = 0.5*(depth(i+1,j) + depth(i,j))*u(i,j)
      end do
    end do
    do j = 1, ny - 1
      do i = 1, nx
        v(i,j) = v(i,j) - g*dt*(eta(i,j+1) - eta(i,j))/dy
        fy(i,j) = 0.5*(depth(i,j) + depth(i,j))*v(i,j)
      end do
    end do
    do j = 1, nx
      do i = 1, nx
        eta(i,j) = eta(i,j) - dt*((fx(i,j) - fx(i-1,j))/dx + (fy(i,j) - fy(i,j-1))/dy)
      end do
    end do
  end subroutine
end module
