! Stretched grids, with the operators that docs/how-to/schemes.md shows.
module stretched
  implicit none
contains
  subroutine curvature(n, t, z, d)
    integer, intent(in) :: n
    real, intent(in) :: t(n), z(n)
    real, intent(inout) :: d(n)
    real :: below, above
    integer :: i
    do i = 2, n - 1
      below = (t(i) - t(i-1))/(z(i) - z(i-1))
      above = (t(i+1) - t(i))/(z(i+1) - z(i))
      != stencil diff2(dim=1, grid=z) :: t
      d(i) = 2*(above - below)/(z(i+1) - z(i-1))
    end do
  end subroutine curvature

  subroutine to_face(n, t, h, face)
    integer, intent(in) :: n
    real, intent(in) :: t(n), h(n)
    real, intent(inout) :: face(n)
    integer :: i
    do i = 1, n - 1
      != stencil interp(dim=1, at=1/2, widths=h) :: t
      face(i) = (h(i+1)*t(i) + h(i)*t(i+1))/(h(i) + h(i+1))
    end do
  end subroutine to_face

  subroutine finite_volumes(n, t, h, d)
    integer, intent(in) :: n
    real, intent(in) :: t(n), h(n)
    real, intent(inout) :: d(n)
    real :: below, above
    integer :: i
    do i = 2, n - 1
      above = 2*(t(i+1) - t(i))/(h(i) + h(i+1))
      below = 2*(t(i) - t(i-1))/(h(i-1) + h(i))
      != stencil (diff(dim=1, at=1/2, widths=h) - diff(dim=1, at=-1/2, widths=h))/h :: t
      d(i) = (above - below)/h(i)
    end do
  end subroutine finite_volumes

  subroutine gradient_at_face(n, t, dz, d)
    integer, intent(in) :: n
    real, intent(in) :: t(n), dz(n)
    real, intent(inout) :: d(n)
    integer :: i
    do i = 1, n - 1
      != stencil diff(dim=1, at=1/2)/dz(i+1) :: t
      d(i) = (t(i+1) - t(i))/dz(i+1)
    end do
  end subroutine gradient_at_face
end module stretched
