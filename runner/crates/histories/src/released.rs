//! `Debug` implementations for structs that were renamed after a release. They print the released name, so that the
//! output does not change.

use std::fmt::{Debug, Formatter, Result};

use crate::{CheckRequest, FormattedOperation};

impl Debug for CheckRequest {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        f.debug_struct("Question")
            .field("model", &self.model)
            .field("consistency", &self.consistency)
            .field("initial", &self.initial)
            .field("budget", &self.budget)
            .finish()
    }
}

impl Debug for FormattedOperation {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        f.debug_struct("Shown")
            .field("process", &self.process)
            .field("line", &self.line)
            .field("returned", &self.returned)
            .field("open", &self.open)
            .field("words", &self.words)
            .finish()
    }
}
