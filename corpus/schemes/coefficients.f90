! Coefficient arrays and masks.
module coefficients
  implicit none
contains
  subroutine accelerate(n, dt, dx, rho, p, u)
    integer, intent(in) :: n
    real, intent(in) :: dt, dx, rho(n), p(n)
    real, intent(inout) :: u(n)
    real :: gain(n)
    integer :: i
    gain = dt/(rho*dx)
    do i = 1, n - 1
      != stencil -dt*diff(dim=1, at=1/2)/dx :: p
      u(i) = u(i) - gain(i)*(p(i+1) - p(i))
    end do
  end subroutine accelerate

  subroutine between_walls(n, dx, solid, p, d)
    integer, intent(in) :: n
    real, intent(in) :: dx, p(n)
    logical, intent(in) :: solid(n)
    real, intent(inout) :: d(n)
    real :: left, right
    integer :: i
    do i = 2, n - 1
      left = merge(p(i), p(i-1), solid(i-1))
      right = merge(p(i), p(i+1), solid(i+1))
      != stencil diff2(dim=1)/dx**2 :: p
      d(i) = (left - 2*p(i) + right)/dx**2
    end do
  end subroutine between_walls
end module coefficients
