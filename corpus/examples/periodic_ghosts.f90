! Solitons that pass through one another on a ring, and a fourth-order advection on a torus.
!
! Equation: du/dt + u du/dx + delta**2 d3u/dx3 = 0 (Korteweg and de Vries); dq/dt + dq/dx + dq/dy = 0
! Scheme:   Zabusky and Kruskal's leapfrog; centred differences of fourth order. Two layers of
!           ghost cells on each side take the values from the other end before every step.
program periodic_ghosts
  implicit none
  integer, parameter :: n = 64, halo = 2
  double precision, parameter :: pi = 3.14159265358979d0
  double precision, parameter :: delta2 = 0.022d0**2, dx = 2d0/n, dt = 5d-4, nu = 0.05d0
  double precision, dimension(1-halo:n+halo) :: u, u_old, u_new
  double precision, dimension(1-halo:n+halo, 1-halo:n+halo) :: q, q_new
  double precision :: mean, third, dqdx, dqdy, mass
  integer :: i, j, step

  u_new = 0d0
  do i = 1 - halo, n + halo
    u(i) = cos(pi*i*dx)
    u_old(i) = cos(pi*(i*dx + dt*cos(pi*i*dx)))
  end do
  do step = 1, 2400
    do i = 1, n
      != stencil value + 1/3*diff2(dim=1) :: u
      mean = (u(i+1) + u(i) + u(i-1))/3d0
      != stencil diff3(dim=1)/dx**3 :: u
      third = (u(i+2) - 2d0*u(i+1) + 2d0*u(i-1) - u(i-2))/(2d0*dx**3)
      != stencil linearised, -2*dt*u*diff(dim=1)/dx - 2*delta2*dt*diff3(dim=1)/dx**3 :: u; pointed :: u_old
      u_new(i) = u_old(i) - 2d0*dt*(mean*(u(i+1) - u(i-1))/(2d0*dx) + delta2*third)
    end do
    ! Ghost cells one by one, at fixed indices.
    != access fixed(at=n-1, dim=1) :: u_new
    u_new(-1) = u_new(n-1)
    != access fixed(at=n, dim=1) :: u_new
    u_new(0) = u_new(n)
    != access fixed(at=1, dim=1) :: u_new
    u_new(n+1) = u_new(1)
    != access fixed(at=2, dim=1) :: u_new
    u_new(n+2) = u_new(2)
    do i = 1 - halo, n + halo
      != stencil pointed :: u
      u_old(i) = u(i)
      != stencil pointed :: u_new
      u(i) = u_new(i)
    end do
  end do

  q = 0d0
  q_new = 0d0
  do j = 10, 20
    do i = 10, 20
      q(i, j) = sin(pi*(i - 10)/10)**2*sin(pi*(j - 10)/10)**2
    end do
  end do
  do step = 1, 100
    ! Ghost rows by a loop: the other end is a whole period away, which only a bound can say.
    do j = 1, n
      do i = 1 - halo, 0
        != stencil value(dim=1, at=64) :: q
        q(i, j) = q(i+n, j)
      end do
      do i = 1, halo
        != stencil value(dim=1, at=-64) :: q
        q(n+i, j) = q(i, j)
      end do
    end do
    do i = 1 - halo, n + halo
      != stencil fixed(at=n-1, dim=2)*pointed :: q
      q(i, -1) = q(i, n-1)
      != stencil fixed(at=n, dim=2)*pointed :: q
      q(i, 0) = q(i, n)
      != stencil fixed(at=1, dim=2)*pointed :: q
      q(i, n+1) = q(i, 1)
      != stencil fixed(at=2, dim=2)*pointed :: q
      q(i, n+2) = q(i, 2)
    end do
    do j = 1, n
      do i = 1, n
        != stencil diff(dim=1, order=4) :: q
        dqdx = (8d0*(q(i+1, j) - q(i-1, j)) - q(i+2, j) + q(i-2, j))/12d0
        != stencil diff(dim=2, order=4) :: q
        dqdy = (8d0*(q(i, j+1) - q(i, j-1)) - q(i, j+2) + q(i, j-2))/12d0
        != stencil value - nu*diff(dim=1, order=4) - nu*diff(dim=2, order=4) :: q
        q_new(i, j) = q(i, j) - nu*(dqdx + dqdy)
      end do
    end do
    do j = 1, n
      do i = 1, n
        != stencil pointed :: q_new
        q(i, j) = q_new(i, j)
      end do
    end do
  end do

  mass = 0d0
  do j = 1, n
    do i = 1, n
      != access pointed :: q
      mass = mass + q(i, j)
    end do
  end do
  print '(a, f10.5)', 'highest soliton: ', maxval(u)
  print '(a, f10.5)', 'mass:            ', mass
  print '(a, f10.5)', 'travelled hump:  ', q(20, 20)
end program periodic_ghosts
