! Time steps, with the operators that docs/how-to/schemes.md shows.
module steps
  implicit none
contains
  subroutine heat(n, u, k, dt, dx, new)
    integer, intent(in) :: n
    real, intent(in) :: u(n), k, dt, dx
    real, intent(inout) :: new(n)
    real :: r
    r = k*dt/dx**2
    != stencil value + k*dt*diff2(dim=1)/dx**2 :: u
    new(2:n-1) = r*u(1:n-2) + (1 - 2*r)*u(2:n-1) + r*u(3:n)
  end subroutine heat

  subroutine levels(n, u, r, m)
    integer, intent(in) :: n
    real, intent(inout) :: u(n,2)
    real, intent(in) :: r
    integer, intent(in) :: m
    integer :: i
    do i = 2, n - 1
      != stencil value(dim=2, at=-1)*(value + r*diff2(dim=1)) :: u
      u(i,m+1) = u(i,m) + r*(u(i-1,m) - 2*u(i,m) + u(i+1,m))
    end do
  end subroutine levels

  subroutine conduction(n, u, k, dt, dx, new)
    integer, intent(in) :: n
    real, intent(in) :: u(n), k(n), dt, dx
    real, intent(inout) :: new(n)
    integer :: i
    do i = 2, n - 1
      != stencil value + k*dt*diff2(dim=1)/dx**2 :: u
      new(i) = u(i) + dt/dx**2*(k(i)*(u(i+1) - u(i)) - k(i-1)*(u(i) - u(i-1)))
    end do
  end subroutine conduction

  subroutine lax_wendroff(n, q, c, new)
    integer, intent(in) :: n
    real, intent(in) :: q(n), c
    real, intent(inout) :: new(n)
    integer :: i
    do i = 2, n - 1
      != stencil value - c*diff(dim=1) + 1/2*c**2*diff2(dim=1) :: q
      new(i) = c*(1 + c)/2*q(i-1) + (1 - c**2)*q(i) - c*(1 - c)/2*q(i+1)
    end do
  end subroutine lax_wendroff

  subroutine wave(n, u, old, c, new)
    integer, intent(in) :: n
    real, intent(in) :: u(n), old(n), c
    real, intent(inout) :: new(n)
    integer :: i
    do i = 2, n - 1
      != stencil 2*value + c**2*diff2(dim=1) :: u; -value :: old
      new(i) = 2*u(i) - old(i) + c**2*(u(i-1) - 2*u(i) + u(i+1))
    end do
  end subroutine wave
end module steps
