C     One explicit step of the diffusion of a tracer. RX and RY are the
C     diffusion numbers, whose sum must not exceed 1/2.
      SUBROUTINE DIFFUS(NX, NY, RX, RY, C, CNEW)
      INTEGER NX, NY, I, J
      REAL RX, RY, C(NX,NY), CNEW(NX,NY)
      DO 20 J = 2, NY - 1
        DO 10 I = 2, NX - 1
          CNEW(I,J) = C(I,J) + RX*(C(I-1,J) - 2.0*C(I,J) + C(I+1,J))
     &                       + RY*(C(I,J-1) - 2.0*C(I,J) + C(I,J+1))
   10   CONTINUE
   20 CONTINUE
      END
