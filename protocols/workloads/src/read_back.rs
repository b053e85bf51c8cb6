//! Describes the workloads to the ending of a run, which reads back what was acknowledged.
//!
//! Each workload re-exports its functions, and `#[derive(Subject)]` finds them there. Only the counter and the set need
//! `data_accesses`, because those of the other workloads follow from their operation tables.

use sim_core::RequestId;
use sim_core::history::Value;
use sim_core::subject::{DataAccess, DataEffect};

use crate::{counter, log, register, set};

/// Returns the request that reads the register, for `Subject::read_request`.
#[must_use]
pub const fn read_register(_: &Value) -> Option<register::Request> {
    Some(register::Request::Read)
}

/// Returns the request that reads the log, for `Subject::read_request`.
#[must_use]
pub const fn read_log(_: &Value) -> Option<log::Request> {
    Some(log::Request::Read)
}

/// Returns the request that reads the counter, for `Subject::read_request`.
#[must_use]
pub const fn read_counter(_: &Value) -> Option<counter::Request> {
    Some(counter::Request::Read)
}

/// Returns the request that reads the set, for `Subject::read_request`.
#[must_use]
pub const fn read_set(_: &Value) -> Option<set::Request> {
    Some(set::Request::Read)
}

/// Returns what a request does to the counter, for `Subject::data_accesses`.
#[must_use]
pub fn counter_accesses(
    _: RequestId,
    request: &counter::Request,
    reply: Option<&counter::Reply>,
) -> Vec<DataAccess> {
    let effect = match (request, reply) {
        (counter::Request::Add(amount), _) => {
            i64::try_from(*amount).map_or(DataEffect::Changes, DataEffect::Increments)
        }
        (counter::Request::Read, Some(counter::Reply::Value(sum))) => {
            DataEffect::Reads(Some(Value::Number(*sum)))
        }
        (counter::Request::Read, _) => DataEffect::Reads(None),
    };
    vec![DataAccess::new(Value::Name("counter".into()), effect)]
}

/// Returns what a request does to the set, for `Subject::data_accesses`.
#[must_use]
pub fn set_accesses(
    _: RequestId,
    request: &set::Request,
    reply: Option<&set::Reply>,
) -> Vec<DataAccess> {
    let effect = match (request, reply) {
        (set::Request::Add(element), _) => DataEffect::Adds(Value::Number(*element)),
        (set::Request::Read, Some(set::Reply::Elements(elements))) => {
            let elements = elements.iter().copied().map(Value::Number).collect();
            DataEffect::Reads(Some(Value::List(elements)))
        }
        (set::Request::Read, _) => DataEffect::Reads(None),
    };
    vec![DataAccess::new(Value::Name("set".into()), effect)]
}

#[cfg(test)]
mod tests {
    use sim_core::ClientId;
    use sim_core::subject::{Readiness, Subject};

    use super::*;
    use crate::testing::StubReplica;
    use crate::{appends, kv, transactions};

    const ID: RequestId = RequestId { client: ClientId(0), number: 1 };

    /// Derives a subject with the workload, and asserts that its request for the written object returns `$found`.
    macro_rules! assert_reads_back {
        ($workload:ident, $write:literal, $found:expr) => {{
            #[derive(Subject)]
            #[subject(protocol = StubReplica<$workload::Request, $workload::Reply, u64>)]
            #[subject(workload = $workload, guarantees = [])]
            struct Store;

            let mut state = $workload::StateMachine::default();
            let write = (Store::OPERATIONS.parse)($write, &|_| None).unwrap();
            let accesses = Store::data_accesses(ID, &write, Some(&state.apply(ID, &write)));
            let object = accesses.into_iter().find(|access| !access.is_read()).unwrap().object;
            let read = Store::read_request(&object).unwrap();
            assert_eq!(
                Store::data_accesses(ID, &read, Some(&state.apply(ID, &read))),
                [DataAccess::new(object, DataEffect::Reads(Some($found)))]
            );
        }};
    }

    #[test]
    fn every_workload_is_read_back() {
        let list = |element| Value::List(vec![Value::Number(element)]);
        assert_reads_back!(register, "write 7", Value::Number(7));
        assert_reads_back!(kv, "put k9 7", Value::Number(7));
        assert_reads_back!(counter, "add 7", Value::Number(7));
        assert_reads_back!(set, "add 7", list(7));
        assert_reads_back!(log, "append 7", list(7));
        assert_reads_back!(appends, "append k9 7", list(7));
        assert_reads_back!(transactions, "append k9", list(1_000_001));
    }

    #[test]
    fn a_subject_can_replace_the_functions_of_its_workload() {
        #[derive(Subject)]
        #[subject(protocol = StubReplica<kv::Request, kv::Reply, u64>, workload = kv, guarantees = [])]
        #[subject(read_request = |_| None, readiness = |_| Readiness::Removed)]
        #[subject(is_failure = |reply| *reply == kv::Reply::Differs)]
        struct Store;

        assert_eq!(Store::read_request(&Value::Name("x".into())), None);
        assert!(Store::is_failure(&kv::Reply::Differs) && !Store::is_failure(&kv::Reply::Done));
    }

    #[test]
    fn a_module_with_only_operations_is_a_workload() {
        mod own {
            pub(super) use crate::kv::OPERATIONS;
        }
        #[derive(Subject)]
        #[subject(protocol = StubReplica<kv::Request, kv::Reply, u64>, workload = own, guarantees = [])]
        struct Store;

        assert_eq!(Store::read_request(&Value::Name("x".into())), None);
    }
}
