! The linear shallow-water equations, with a forward-backward step in time.
module dynamics
  use grid
  implicit none
contains

  subroutine step_height(u, v, height)
    real, intent(in) :: u(0:nx, ny), v(nx, 0:ny)
    real, intent(inout) :: height(nx, ny)
    integer :: i, j

    do j = 1, ny
      do i = 1, nx
        height(i,j) = height(i,j) - dt*depth*((u(i,j) - u(i-1,j))/dx + (v(i,j) - v(i,j-1))/dy)
      end do
    end do
  end subroutine step_height

  subroutine step_velocity(height, u, v)
    real, intent(in) :: height(nx, ny)
    real, intent(inout) :: u(0:nx, ny), v(nx, 0:ny)

    u(1:nx-1,:) = u(1:nx-1,:) - dt*gravity*(height(2:nx,:) - height(1:nx-1,:))/dx
    v(:,1:ny-1) = v(:,1:ny-1) - dt*gravity*(height(:,2:ny) - height(:,1:ny-1))/dy
  end subroutine step_velocity

end module dynamics
