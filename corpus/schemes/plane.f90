! Two dimensions, with the operators that docs/how-to/schemes.md shows.
module plane
  implicit none
contains
  subroutine laplacian(n, p, dx, dy, d)
    integer, intent(in) :: n
    real, intent(in) :: p(n,n), dx, dy
    real, intent(inout) :: d(n,n)
    integer :: i, j
    do j = 3, n - 2
      do i = 3, n - 2
        != stencil diff2(dim=1)/dx**2 + diff2(dim=2)/dy**2 :: p
        d(i,j) = (p(i-1,j) - 2*p(i,j) + p(i+1,j))/dx**2 + (p(i,j-1) - 2*p(i,j) + p(i,j+1))/dy**2
      end do
    end do
  end subroutine laplacian

  subroutine divergence(n, u, v, dx, dy, d)
    integer, intent(in) :: n
    real, intent(in) :: u(n,n), v(n,n), dx, dy
    real, intent(inout) :: d(n,n)
    integer :: i, j
    do j = 3, n - 2
      do i = 3, n - 2
        != stencil diff(dim=1, at=-1/2)/dx :: u; diff(dim=2, at=-1/2)/dy :: v
        d(i,j) = (u(i,j) - u(i-1,j))/dx + (v(i,j) - v(i,j-1))/dy
      end do
    end do
  end subroutine divergence

  subroutine mixed(n, p, dx, dy, d)
    integer, intent(in) :: n
    real, intent(in) :: p(n,n), dx, dy
    real, intent(inout) :: d(n,n)
    integer :: i, j
    do j = 3, n - 2
      do i = 3, n - 2
        != stencil diff(dim=1)*diff(dim=2)/(dx*dy) :: p
        d(i,j) = (p(i+1,j+1) - p(i-1,j+1) - p(i+1,j-1) + p(i-1,j-1))/(4*dx*dy)
      end do
    end do
  end subroutine mixed

  subroutine biharmonic(n, p, h, d)
    integer, intent(in) :: n
    real, intent(in) :: p(n,n), h
    real, intent(inout) :: d(n,n)
    integer :: i, j
    do j = 3, n - 2
      do i = 3, n - 2
        != stencil (diff4(dim=1) + 2*diff2(dim=1)*diff2(dim=2) + diff4(dim=2))/h**4 :: p
        d(i,j) = (20*p(i,j) - 8*(p(i-1,j) + p(i+1,j) + p(i,j-1) + p(i,j+1)) &
                  + 2*(p(i-1,j-1) + p(i+1,j-1) + p(i-1,j+1) + p(i+1,j+1)) &
                  + p(i-2,j) + p(i+2,j) + p(i,j-2) + p(i,j+2))/h**4
      end do
    end do
  end subroutine biharmonic
end module plane
