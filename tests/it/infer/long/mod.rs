//! The long tests of `infer`: random kernels whose reads are known.

mod known_reads_oracle;
