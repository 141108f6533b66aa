! Derivatives, with the operators that docs/how-to/schemes.md shows.
module derivatives
  implicit none
contains
  subroutine centred(n, q, dx, d)
    integer, intent(in) :: n
    real, intent(in) :: q(n), dx
    real, intent(inout) :: d(n)
    integer :: i
    do i = 2, n - 1
      != stencil diff(dim=1)/dx :: q
      d(i) = (q(i+1) - q(i-1))/(2*dx)
    end do
  end subroutine centred

  subroutine centred6(n, q, dx, d)
    integer, intent(in) :: n
    real, intent(in) :: q(n), dx
    real, intent(inout) :: d(n)
    real, parameter :: a = 3.0/4, b = -3.0/20, c = 1.0/60
    integer :: i
    do i = 4, n - 3
      != stencil diff(dim=1, order=6)/dx :: q
      d(i) = (a*(q(i+1) - q(i-1)) + b*(q(i+2) - q(i-2)) + c*(q(i+3) - q(i-3)))/dx
    end do
  end subroutine centred6

  subroutine staggered4(n, q, dx, d)
    integer, intent(in) :: n
    real, intent(in) :: q(n), dx
    real, intent(inout) :: d(n)
    integer :: i
    do i = 2, n - 2
      != stencil diff(dim=1, at=1/2, order=4)/dx :: q
      d(i) = (9.0/8*(q(i+1) - q(i)) - (q(i+2) - q(i-1))/24)/dx
    end do
  end subroutine staggered4

  subroutine wall(n, q, dx, d)
    integer, intent(in) :: n
    real, intent(in) :: q(n), dx
    real, intent(inout) :: d(n)
    != stencil diff(dim=1, order=2, points=0..2)/dx :: q
    d(1) = (-3*q(1) + 4*q(2) - q(3))/(2*dx)
  end subroutine wall

  subroutine closure(n, q, dx, d)
    integer, intent(in) :: n
    real, intent(in) :: q(n), dx
    real, intent(inout) :: d(n)
    != stencil diff(dim=1, order=1, points=0..3)/dx :: q
    d(1) = (-1.41176*q(1) + 1.73529*q(2) - 0.23529*q(3) - 0.08824*q(4))/dx
  end subroutine closure

  subroutine upwind3(n, q, dx, d)
    integer, intent(in) :: n
    real, intent(in) :: q(n), dx
    real, intent(inout) :: d(n)
    integer :: i
    do i = 3, n - 1
      != stencil diff(dim=1, order=3, points=-2..1)/dx :: q
      d(i) = (q(i-2) - 6*q(i-1) + 3*q(i) + 2*q(i+1))/(6*dx)
    end do
  end subroutine upwind3

  subroutine optimised(n, q, dx, d)
    integer, intent(in) :: n
    real, intent(in) :: q(n), dx
    real, intent(inout) :: d(n)
    real, parameter :: a(3) = [0.770882380518, -0.166705904415, 0.020843142770]
    integer :: i
    do i = 4, n - 3
      != stencil diff(dim=1, order=4, points=-3..3)/dx :: q
      d(i) = sum(a*(q(i+1:i+3) - q(i-1:i-3:-1)))/dx
    end do
  end subroutine optimised

  subroutine second8(n, q, dx, d)
    integer, intent(in) :: n
    real, intent(in) :: q(n), dx
    real, intent(inout) :: d(n)
    integer :: m
    real :: w(0:4)
    data w /-14350.0, 8064.0, -1008.0, 128.0, -9.0/
    integer :: i
    do i = 5, n - 4
      d(i) = 0
      do m = -4, 4
        != stencil diff2(dim=1, order=8)/dx**2 :: q
        d(i) = d(i) + w(abs(m))*q(i+m)/(5040*dx**2)
      end do
    end do
  end subroutine second8

  subroutine pencil(n, f, dx_1, l1, l2, m, df)
    integer, intent(in) :: n
    integer, intent(in) :: l1, l2, m
    real, intent(in) :: f(n,n), dx_1(n)
    real, intent(out) :: df(l2-l1+1)
    != stencil diff(dim=1)*dx_1 :: f
    df = 0.5*dx_1(l1:l2)*(f(l1+1:l2+1,m) - f(l1-1:l2-1,m))
  end subroutine pencil

  subroutine compact4(n, q, dx, d)
    integer, intent(in) :: n
    real, intent(in) :: q(n), dx
    real, intent(inout) :: d(n)
    integer :: i
    do i = 2, n - 1
      != stencil 3/2*diff(dim=1)/dx :: q
      d(i) = 0.75*(q(i+1) - q(i-1))/dx
    end do
  end subroutine compact4
end module derivatives
