! Cooling of a block, explicit in time, with a conductivity that varies in space.
!
! Equation: rho c dT/dt = div(k grad T)
! Scheme:   FTCS in flux form; the conductivity at a face is the mean of the two cells beside it.
module heat_3d_steps
  implicit none
  integer, parameter :: n = 20
contains
  subroutine uniform_step(old, new, r)
    real, intent(in) :: old(n, n, n), r
    real, intent(inout) :: new(n, n, n)
    integer :: i, j, k
    do k = 2, n - 1
      do j = 2, n - 1
        do i = 2, n - 1
          != stencil value + r*diff2(dim=1) + r*diff2(dim=2) + r*diff2(dim=3) :: old
          new(i, j, k) = (1.0 - 6.0*r)*old(i, j, k) &
                       + r*(old(i-1, j, k) + old(i+1, j, k)) &
                       + r*(old(i, j-1, k) + old(i, j+1, k)) &
                       + r*(old(i, j, k-1) + old(i, j, k+1))
        end do
      end do
    end do
  end subroutine uniform_step

  subroutine varied_step(old, new, cond, r)
    real, intent(in) :: old(n, n, n), cond(n, n, n), r
    real, intent(inout) :: new(n, n, n)
    real :: west, east, south, north, below, above
    integer :: i, j, k
    do k = 2, n - 1
      do j = 2, n - 1
        do i = 2, n - 1
          != stencil interp(dim=1, at=-1/2) :: cond; diff(dim=1, at=-1/2) :: old
          west = 0.5*(cond(i, j, k) + cond(i-1, j, k))*(old(i, j, k) - old(i-1, j, k))
          != stencil interp(dim=1, at=1/2) :: cond; diff(dim=1, at=1/2) :: old
          east = 0.5*(cond(i, j, k) + cond(i+1, j, k))*(old(i+1, j, k) - old(i, j, k))
          != stencil interp(dim=2, at=-1/2) :: cond; diff(dim=2, at=-1/2) :: old
          south = 0.5*(cond(i, j, k) + cond(i, j-1, k))*(old(i, j, k) - old(i, j-1, k))
          != stencil interp(dim=2, at=1/2) :: cond; diff(dim=2, at=1/2) :: old
          north = 0.5*(cond(i, j, k) + cond(i, j+1, k))*(old(i, j+1, k) - old(i, j, k))
          != stencil interp(dim=3, at=-1/2) :: cond; diff(dim=3, at=-1/2) :: old
          below = 0.5*(cond(i, j, k) + cond(i, j, k-1))*(old(i, j, k) - old(i, j, k-1))
          != stencil interp(dim=3, at=1/2) :: cond; diff(dim=3, at=1/2) :: old
          above = 0.5*(cond(i, j, k) + cond(i, j, k+1))*(old(i, j, k+1) - old(i, j, k))
          != stencil value + cond*r*diff2(dim=1) + cond*r*diff2(dim=2) + cond*r*diff2(dim=3) :: old
          new(i, j, k) = old(i, j, k) + r*(east - west + north - south + above - below)
        end do
      end do
    end do
  end subroutine varied_step
end module heat_3d_steps

program heat_3d
  use heat_3d_steps
  implicit none
  real :: a(n, n, n), b(n, n, n), cond(n, n, n)
  integer :: i, j, k, step

  do k = 1, n
    do j = 1, n
      do i = 1, n
        a(i, j, k) = 100.0
        cond(i, j, k) = 0.5 + 0.5*real(k)/n
      end do
    end do
  end do
  ! All six faces are held at zero.
  b = 0.0
  do step = 1, 50
    call uniform_step(a, b, 0.1)
    call varied_step(b, a, cond, 0.1)
    do j = 1, n
      do i = 1, n
        != stencil pointed :: b
        a(i, j, 1) = b(i, j, 1)
        != stencil pointed :: b
        a(i, j, n) = b(i, j, n)
      end do
    end do
  end do
  print '(a, f9.4)', 'centre after cooling: ', a(n/2, n/2, n/2)
  print '(a, f9.4)', 'near the lower face:  ', a(n/2, n/2, 3)
end program heat_3d
