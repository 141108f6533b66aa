! A rod with one ghost cell at each end, for docs/how-to/layout.md.
module rod
  implicit none
  integer, parameter :: n = 64
  real :: t(0:n+1)
contains
  subroutine write_restart
    open (10, file='restart.dat', form='unformatted')
    write (10) t
    close (10)
  end subroutine

  real function mean()
    mean = sum(t(1:n))/(size(t) - 2)
  end function
end module
