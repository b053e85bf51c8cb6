//! Control runs, which repeat a seed with one change in order to decide what the run itself could not.

pub(crate) mod hidden;
pub(crate) mod kernel_control;
pub(crate) mod stalls;
