! The grid of the channel: an Arakawa C grid with walls on all sides.
!
! Heights and the tracer are at the centres of the cells, u is on their east faces, and v is on their north faces.
module grid
  implicit none
  integer, parameter :: nx = 80, ny = 20
  real, parameter :: dx = 1000.0, dy = 1000.0  ! m
  real, parameter :: depth = 50.0              ! m
  real, parameter :: gravity = 9.81            ! m/s**2
  real, parameter :: dt = 20.0                 ! s
end module grid
