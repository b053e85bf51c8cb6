//! Helpers for testing a workload without running a protocol.

use std::fmt::Debug;
use std::hash::Hash;
use std::marker::PhantomData;

use sim_core::check::CheckLimits;
use sim_core::client::SingleReplyClient;
use sim_core::history::{History, Outcome};
use sim_core::internal::rng::RngKey;
use sim_core::protocol::Effect;
use sim_core::report::PropertyResult;
use sim_core::subject::{ArgumentLimits, CheckerFactory, InvocationOf, OperationTable, ResultOf};
use sim_protocol_parts::testing::{request, sequential_history, step};

use crate::prelude::*;

/// Shorthand for the traits that each type parameter of a [`StubReplica`] must implement.
pub(crate) trait TestValue: Clone + PartialEq + Hash + Debug + 'static {}

impl<T: Clone + PartialEq + Hash + Debug + 'static> TestValue for T {}

/// A stub replica for tests. `Q` is its request type, `R` is its reply type, and `V` is the type of its replicated
/// value.
#[derive(Debug)]
pub(crate) struct StubReplica<Q, R, V = ()>(V, PhantomData<(Q, R)>);

impl<Q: TestValue, R: TestValue, V: TestValue + Default> Protocol for StubReplica<Q, R, V> {
    type Config = ();
    type Message = Never;
    type Timer = Never;
    type Request = Q;
    type Reply = R;
    type Record = Never;

    fn new(_: NodeId, _: &Cluster<()>) -> Self {
        Self(V::default(), PhantomData)
    }

    fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, _: Never) {}
}

impl<Q: TestValue, R: TestValue, V: TestValue + Default> Replica for StubReplica<Q, R, V> {
    type Value = V;

    fn value(&self) -> V {
        self.0.clone()
    }
}

impl<Q: TestValue, R: TestValue, V: TestValue + Default> Subject for StubReplica<Q, R, V> {
    type Protocol = Self;
    type Client = SingleReplyClient<Self>;

    const NAME: &'static str = "node";
    const GUARANTEE: &'static str = "";
    const PROPERTIES: &'static [Property<Self>] = &[];
}

type OperationsOf<S> = OperationTable<InvocationOf<S>, InvocationOf<S>, ResultOf<S>>;

fn check<S: Subject>(
    property: &Property<S>,
    history: &History<InvocationOf<S>, ResultOf<S>>,
) -> PropertyResult {
    let CheckerFactory::History(checker) = property.check else {
        panic!("not a property of histories")
    };
    checker().check(history, CheckLimits::default())
}

/// Executes random requests sequentially. Asserts that requests and replies round-trip through their parsers, and that
/// the properties hold.
pub(crate) fn assert_sound<S: Subject, M: Default>(
    operations: &OperationsOf<S>,
    apply: fn(&mut M, RequestId, &InvocationOf<S>) -> ResultOf<S>,
    properties: &[Property<S>],
) {
    let (mut state, mut history, mut draw) =
        (M::default(), History::default(), RngKey::new(1).draw());
    for id in (1..=100).map(request) {
        let kind = id.number as usize % operations.names.len();
        let request = (operations.draw)(kind, ArgumentLimits { keys: 3, nodes: 3 }, id, &mut draw);
        let (reply, printed) = (apply(&mut state, id, &request), format!("{request:?}"));
        let parsed = (operations.parse)(&printed, &|_| None).expect(&printed);
        assert_eq!(format!("{parsed:?}"), printed);
        assert_eq!((operations.parse_reply)(&format!("{reply:?}")).as_ref(), Ok(&reply));
        history.invoke(id, request, Time::ZERO);
        history.complete(id.client, Outcome::Ok(reply), Time::ZERO);
    }
    assert!((operations.parse)("fly 7", &|_| None).is_err());
    assert!((operations.parse_reply)("who knows?").is_err());
    for property in properties {
        assert_eq!(check(property, &history), PropertyResult::Held, "{}", property.name);
    }
}

/// Checks `property` against each test case, which consists of a history and whether the property should hold for it. A
/// history is written like `write 1 => done; read => 1`, with `?` for an unknown outcome. Each operation is issued by a
/// different client.
pub(crate) fn assert_verdicts<S: Subject>(
    operations: &OperationsOf<S>,
    property: &Property<S>,
    cases: &[(&str, bool)],
) {
    for &(script, holds) in cases {
        let history = sequential_history(operations, script);
        match (check(property, &history), holds) {
            (PropertyResult::Held, true) | (PropertyResult::Violated(_), false) => {}
            (verdict, _) => panic!("{} of `{script}`: {verdict:?}", property.name),
        }
    }
}

/// Checks a liveness property after two nodes, which hold the given `values`, have replied to the same request. Returns
/// the reason why the property is not satisfied, or `None` if it is satisfied.
pub(crate) fn unmet<Q: TestValue, R: TestValue, V: TestValue + Default>(
    property: &Property<StubReplica<Q, R, V>>,
    reply: R,
    values: [V; 2],
) -> Option<String> {
    let CheckerFactory::Liveness(liveness) = property.check else {
        panic!("not a liveness property")
    };
    let mut liveness = liveness(&Cluster::new(vec![(); 2]));
    let effects = [Effect::Reply { request: request(1), reply }];
    for (node, value) in (0..).zip(values) {
        liveness.observe(&step(node, &StubReplica(value, PhantomData), &effects));
    }
    liveness.met_since().is_none().then(|| liveness.waiting_for())
}
