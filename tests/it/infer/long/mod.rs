//! The long tests of `infer`: random kernels whose reads or weights are known.

mod known_reads_oracle;
mod observed_reads_oracle;
mod weights_oracle;
