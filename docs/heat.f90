subroutine step(n, m, dx, t, dtdt, tmax)
  real :: dx, t(n,m), dtdt(n,m), tmax(n,m)
  do concurrent (i = 2:n-1, j = 1:m)
    dtdt(i,j) = (t(i-1,j) - 2*t(i,j) + t(i+1,j))/dx**2
    tmax(i,j) = max(t(i-1,j), t(i,j), t(i+1,j))
  end do
end subroutine
subroutine peak(t, top)
  real :: t(8,5), rate(8,5), hot(8,5), top
  call step(8, 5, 0.1, t, rate, hot)
  top = hot(4,2)
end subroutine
