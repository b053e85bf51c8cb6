use sim_core::check::linearizable::Model;

/// A register whose value never decreases. Each request contains a number, and the reply is the highest number in any
/// request so far.
#[derive(Debug)]
pub struct MaxRegister;

impl Model for MaxRegister {
    type Operation = u64;
    type Result = u64;
    type Key = ();
    type State = u64;

    fn key(_: &u64) {}

    fn initial((): &()) -> u64 {
        0
    }

    fn apply(highest: &u64, number: &u64) -> (u64, u64) {
        let highest = *highest.max(number);
        (highest, highest)
    }
}
