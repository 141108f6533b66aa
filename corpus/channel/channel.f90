! A wave runs along a closed channel, while a patch of tracer spreads in it.
program channel
  use grid
  use dynamics
  implicit none
  real, parameter :: diffusivity = 100.0  ! m**2/s
  real :: height(nx, ny), u(0:nx, ny), v(nx, 0:ny), tracer(nx, ny), new_tracer(nx, ny)
  real :: nearby(2:nx-1, ny)
  integer :: i, j, step
  external :: diffus

  do i = 1, nx
    height(i,:) = exp(-((i - 20)/5.0)**2)
  end do
  u = 0.0
  v = 0.0
  tracer = 0.0
  tracer(38:42, 8:12) = 1.0
  new_tracer = 0.0

  do step = 1, 500
    call step_height(u, v, height)
    call step_velocity(height, u, v)
    call diffus(nx, ny, diffusivity*dt/dx**2, diffusivity*dt/dy**2, tracer, new_tracer)
    tracer = new_tracer
  end do

  ! A crest is the highest of the nearby points along the channel.
  do j = 1, ny
    do i = 2, nx - 1
      nearby(i,j) = max(height(i-1,j), height(i,j), height(i+1,j))
    end do
  end do

  print '(a, i8)',      'wave crests:  ', count(height(2:nx-1,1) >= max(nearby(:,1), 0.1))
  print '(a, f8.4, a)', 'highest wave: ', maxval(height), ' m'
  print '(a, f8.4, a)', 'mean height:  ', sum(height)/size(height), ' m'
  print '(a, f8.4)',    'total tracer: ', sum(tracer)
end program channel
