! Interpolation and filters, with the operators that docs/how-to/schemes.md shows.
module interpolation
  implicit none
contains
  subroutine midpoint4(n, q, face)
    integer, intent(in) :: n
    real, intent(in) :: q(n)
    real, intent(inout) :: face(n)
    integer :: i
    do i = 2, n - 2
      != stencil interp(dim=1, at=1/2, order=4) :: q
      face(i) = (9*(q(i) + q(i+1)) - q(i-1) - q(i+2))/16
    end do
  end subroutine midpoint4

  subroutine quick(n, q, face)
    integer, intent(in) :: n
    real, intent(in) :: q(n)
    real, intent(inout) :: face(n)
    integer :: i
    do i = 2, n - 1
      != stencil interp(dim=1, at=1/2, points=-1..1) :: q
      face(i) = (6*q(i) + 3*q(i+1) - q(i-1))/8
    end do
  end subroutine quick

  subroutine parabolic(n, q, face)
    integer, intent(in) :: n
    real, intent(in) :: q(n)
    real, intent(inout) :: face(n)
    integer :: i
    do i = 2, n - 2
      != stencil interp(dim=1, at=1/2, order=4, cells) :: q
      face(i) = (7*(q(i) + q(i+1)) - q(i-1) - q(i+2))/12
    end do
  end subroutine parabolic

  subroutine upwind5(n, q, face)
    integer, intent(in) :: n
    real, intent(in) :: q(n)
    real, intent(inout) :: face(n)
    real, parameter :: w(5) = [2, -13, 47, 27, -3]/60.0
    integer :: i
    do i = 3, n - 2
      != stencil interp(dim=1, at=1/2, points=-2..2, cells) :: q
      face(i) = dot_product(w, q(i-2:i+2))
    end do
  end subroutine upwind5

  subroutine smooth(n, q, s)
    integer, intent(in) :: n
    real, intent(in) :: q(n)
    real, intent(inout) :: s(n)
    integer :: i
    do i = 2, n - 1
      != stencil value + 1/4*diff2(dim=1) :: q
      s(i) = 0.25*q(i-1) + 0.5*q(i) + 0.25*q(i+1)
    end do
  end subroutine smooth

  subroutine restrict(n, fine, coarse)
    integer, intent(in) :: n
    real, intent(in) :: fine(2*n)
    real, intent(inout) :: coarse(n)
    integer :: i
    do i = 1, n - 1
      != stencil value + 1/4*diff2(dim=1, free) :: fine
      coarse(i) = (fine(2*i-1) + 2*fine(2*i) + fine(2*i+1))/4
    end do
  end subroutine restrict
end module interpolation
