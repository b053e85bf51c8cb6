//! Invariants that check causal ordering by examining the writes that each node stores on disk.

use sim_causal_store::{Dot, VersionVector};
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::rows::grow_to;

use super::{CausalMemoryNode, Siblings, Write};

/// Returns the writes that the node applied in `step`.
fn writes<'a>(step: &Step<'a, CausalMemoryNode>) -> impl Iterator<Item = &'a Write> + use<'a> {
    step.records().map(AsRef::as_ref)
}

/// Maps each write ID to the first request that was given that ID. A write ID, also called a *dot*, consists of a node
/// and a sequence number.
#[derive(Clone, Default, Hash, Debug)]
struct RequestsByWriteId(SortedMap<NodeId, Vec<Option<RequestId>>>);

impl RequestsByWriteId {
    /// Records `write`, and returns the first request that was seen with the same write ID.
    fn first(&mut self, write: &Write) -> RequestId {
        let requests = self.0.entry(write.dot.by).or_default();
        *grow_to(requests, write.dot.number as usize).get_or_insert(write.id)
    }
}

/// The writes that each node has applied.
#[derive(Clone, Default, Hash, Debug)]
struct AppliedWrites {
    nodes: SortedMap<NodeId, (u32, VersionVector)>,
}

impl AppliedWrites {
    /// Returns the writes that the node had applied before `step`.
    fn before(&mut self, step: &Step<'_, CausalMemoryNode>) -> &mut VersionVector {
        let (incarnation, known) = self.nodes.entry(step.node).or_default();
        if let Some(state) = step.state
            && *incarnation != step.incarnation
        {
            // The node has restarted, so reset the tracked writes to those that it recovered from disk.
            *incarnation = step.incarnation;
            known.clone_from(state.known());
        }
        known
    }
}

/// `causal_visibility`: a node makes a write visible only after all the writes that it causally depends
/// on.
///
/// This check is cheap, at one vector comparison per write, and it identifies the node and step at fault. By contrast,
/// the `causal` history check only detects anomalies that clients observe. The drawback of this check is that it trusts
/// each write to declare its dependencies correctly.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct CausalVisibility {
    applied: AppliedWrites,
}

impl Invariant<CausalMemoryNode> for CausalVisibility {
    fn observe(&mut self, step: &Step<'_, CausalMemoryNode>) -> Result<(), String> {
        let known = self.applied.before(step);
        for write in writes(step) {
            let Dot { number, by } = write.dot;
            if !known.covers(&write.after) || known.latest(by) + 1 != number {
                let node = step.node;
                return Err(format!(
                    "{node} made a write visible before its dependencies: the write was \
                     `{write:?}`, but {node} had applied only the writes [{known:?}]"
                ));
            }
            known.insert(write.dot);
        }
        Ok(())
    }
}

/// A reference model of the concurrent values (siblings) that each node should hold. A write replaces exactly the
/// values that its client had read.
#[derive(Clone, Default, Hash, Debug)]
struct SiblingModel {
    nodes: SortedMap<NodeId, (u32, BTreeMap<Key, SortedSet<Dot>>)>,
    requests: RequestsByWriteId,
    /// The write IDs that were used twice because a node lost its disk. For these IDs, a client that has read the
    /// original write must not be assumed to have read the new write.
    reused_dots: SortedSet<Dot>,
}

impl SiblingModel {
    /// Applies `step` to the model. Then, for each key written in the step, calls `find` to compare the model with the
    /// node's actual values. Returns the first difference found.
    fn find_difference(
        &mut self,
        step: &Step<'_, CausalMemoryNode>,
        find: fn(&SortedSet<Dot>, &Siblings) -> Option<Dot>,
    ) -> Option<(Key, Dot)> {
        let state = step.state?;
        for write in writes(step) {
            if self.requests.first(write) != write.id {
                self.reused_dots.insert(write.dot);
            }
        }
        let (incarnation, keys) = self.nodes.entry(step.node).or_default();
        if *incarnation != step.incarnation {
            let dots = |siblings: &Siblings| siblings.iter().map(|write| write.dot).collect();
            let found = state.copies().iter().map(|(&key, siblings)| (key, dots(siblings)));
            (*incarnation, *keys) = (step.incarnation, found.collect());
            return None;
        }
        for write in writes(step).filter(|write| !write.is_retirement()) {
            let values = keys.entry(write.key).or_default();
            values.retain(|dot| !write.over.contains(dot) || self.reused_dots.contains(dot));
            values.insert(write.dot);
        }
        writes(step).find_map(|write| {
            let (model, siblings) = (keys.get(&write.key)?, state.copies().get(&write.key)?);
            Some((write.key, find(model, siblings)?))
        })
    }
}

/// `no_lost_updates`: a value is overwritten only by a client that has read it.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct NoLostUpdates {
    model: SiblingModel,
}

impl Invariant<CausalMemoryNode> for NoLostUpdates {
    fn observe(&mut self, step: &Step<'_, CausalMemoryNode>) -> Result<(), String> {
        let lost = |model: &SortedSet<Dot>, siblings: &Siblings| {
            model.iter().copied().find(|dot| !siblings.has(*dot))
        };
        let Some((key, dot)) = self.model.find_difference(step, lost) else { return Ok(()) };
        let node = step.node;
        Err(format!(
            "{node} discarded write {dot:?} to {key:?}, although no client \
             had read and then overwritten it"
        ))
    }
}

/// `no_obsolete_siblings`: a write replaces all the values that its client has read, so conflicts get
/// resolved.
///
/// As a result, all of a key's values are concurrent, and a key has at most one value for each client that writes it.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct NoObsoleteSiblings {
    model: SiblingModel,
}

impl Invariant<CausalMemoryNode> for NoObsoleteSiblings {
    fn observe(&mut self, step: &Step<'_, CausalMemoryNode>) -> Result<(), String> {
        let left = |model: &SortedSet<Dot>, siblings: &Siblings| {
            siblings.iter().map(|write| write.dot).find(|dot| !model.contains(dot))
        };
        let Some((key, dot)) = self.model.find_difference(step, left) else { return Ok(()) };
        let node = step.node;
        Err(format!(
            "{node} kept write {dot:?} to {key:?}, although a client had read \
             and then overwritten it"
        ))
    }
}

/// `unique_write_ids`: no two writes have the same dot (node and sequence number).
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct UniqueWriteIds {
    requests: RequestsByWriteId,
}

impl Invariant<CausalMemoryNode> for UniqueWriteIds {
    fn observe(&mut self, step: &Step<'_, CausalMemoryNode>) -> Result<(), String> {
        for write in writes(step) {
            let first = self.requests.first(write);
            if first != write.id {
                let (node, dot, id) = (step.node, write.dot, write.id);
                return Err(format!(
                    "{node} assigned the write ID {dot:?} to {id}, but that ID \
                     already belonged to {first}"
                ));
            }
        }
        Ok(())
    }
}

/// `at_most_once_writes`: a retried write is not executed again.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct AtMostOnceWrites {
    requests: BTreeSet<RequestId>,
}

impl Invariant<CausalMemoryNode> for AtMostOnceWrites {
    fn observe(&mut self, step: &Step<'_, CausalMemoryNode>) -> Result<(), String> {
        for write in writes(step).filter(|write| write.dot.by == step.node) {
            if !self.requests.insert(write.id) {
                return Err(format!("{} executed write {} a second time", step.node, write.id));
            }
        }
        Ok(())
    }
}

/// `acknowledged_writes_durable`: after a crash, a node still has every write that its replies depended on.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct WriteDurability {
    nodes: SortedMap<NodeId, (u32, VersionVector)>,
}

impl Invariant<CausalMemoryNode> for WriteDurability {
    fn observe(&mut self, step: &Step<'_, CausalMemoryNode>) -> Result<(), String> {
        let Some(state) = step.state else { return Ok(()) };
        let (incarnation, acknowledged) = self.nodes.entry(step.node).or_default();
        if *incarnation != step.incarnation {
            *incarnation = step.incarnation;
            if !state.known().covers(acknowledged) {
                let (node, known) = (step.node, state.known());
                return Err(format!(
                    "{node} lost writes in a crash: its replies reflected the writes [{acknowledged:?}], \
                     but it recovered only [{known:?}]"
                ));
            }
        }
        if step.replies().next().is_some() && acknowledged != state.known() {
            acknowledged.clone_from(state.known());
        }
        Ok(())
    }
}

/// `handoff_before_retiring`: a node finishes retiring only after a remaining node has received all of its
/// writes.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct HandoffCompleteness {
    applied: AppliedWrites,
    /// The nodes that have finished retiring and may be shut down.
    retired: NodeSet,
}

impl Invariant<CausalMemoryNode> for HandoffCompleteness {
    fn observe(&mut self, step: &Step<'_, CausalMemoryNode>) -> Result<(), String> {
        let known = self.applied.before(step);
        writes(step).for_each(|write| known.insert(write.dot));
        let Some(state) = step.state else { return Ok(()) };
        if state.accepts_writes() {
            // A retired node accepts writes again if it is replaced or loses its disk.
            self.retired.remove(step.node);
        }
        if !state.is_retired() || !self.retired.insert(step.node) {
            return Ok(());
        }
        let mut stay = self.applied.nodes.iter().filter(|(node, _)| !self.retired.contains(**node));
        if stay.any(|(_, (_, known))| known.covers(state.known())) {
            return Ok(());
        }
        let (node, known) = (step.node, state.known());
        Err(format!(
            "{node} retired before any remaining node had received all of its \
             writes: [{known:?}]"
        ))
    }
}

#[cfg(test)]
mod tests {
    use sim_core::{Context, Protocol as _};

    use super::super::testing::{Node, TestClient, node};
    use super::super::{Flaw, Message};
    use super::*;
    use sim_protocol_parts::testing::step;

    /// Executes a client's command on `node`, and checks the step with `invariant`.
    fn execute<I: Invariant<CausalMemoryNode>>(
        invariant: &mut I,
        node: &mut Node,
        client: &mut TestClient,
        command: &str,
    ) -> Result<(), String> {
        let effects = client.effects(node, command);
        invariant.observe(&step(node.me.0, node, &effects))
    }

    /// Checks invariant `I` in a scenario where two clients write the same key concurrently, and the first client then
    /// overwrites its own value.
    fn conflict<I: Invariant<CausalMemoryNode> + Default>(
        flaw: Option<Flaw>,
    ) -> Result<(), String> {
        let (mut invariant, mut node) = (I::default(), node(0, flaw));
        let [mut ann, mut bob] = [(); 2].map(|()| TestClient::default());
        execute(&mut invariant, &mut node, &mut ann, "put x 1")?;
        execute(&mut invariant, &mut node, &mut bob, "put x 2")?;
        execute(&mut invariant, &mut node, &mut ann, "put x 3")
    }

    #[test]
    fn a_write_replaces_what_its_client_had_read_and_nothing_else() {
        assert_eq!(conflict::<NoLostUpdates>(None), Ok(()));
        assert_eq!(conflict::<NoObsoleteSiblings>(None), Ok(()));
        let lost = "n0 discarded write 1/n0 to x, although no client had read and \
                    then overwritten it";
        assert_eq!(conflict::<NoLostUpdates>(Some(Flaw::LastArrivalWins)), Err(lost.into()));
        let kept = "n0 kept write 1/n0 to x, although a client had read and then overwritten it";
        assert_eq!(
            conflict::<NoObsoleteSiblings>(Some(Flaw::KeepsResolvedSiblings)),
            Err(kept.into())
        );
    }

    /// After losing its disk, a node gives a new write the same ID as its very first write. The new value is then
    /// wrongly treated as already overwritten.
    #[test]
    fn a_value_lost_through_a_reused_dot_is_detected() {
        let (mut invariant, mut before) = (NoLostUpdates::default(), node(0, None));
        let mut ann = TestClient::default();
        assert_eq!(execute(&mut invariant, &mut before, &mut ann, "put x 1"), Ok(()));
        assert_eq!(execute(&mut invariant, &mut before, &mut ann, "put x 2"), Ok(()));
        let second = Rc::clone(before.log.values().next_back().expect("the log has two writes"));
        let mut restarted = node(0, None);
        let mut observe = |node: &Node, effects: &[_]| {
            invariant.observe(&Step { incarnation: 1, ..step(0, &**node, effects) })
        };
        assert_eq!(observe(&restarted, &[]), Ok(()));
        let mut bob = TestClient { id: 1, ..TestClient::default() };
        let effects = bob.effects(&mut restarted, "put x 4");
        assert_eq!(observe(&restarted, &effects), Ok(()));
        let mut cx = Context::bare(NodeId(0), 3);
        restarted.on_message(&mut cx, NodeId(1), Message::Writes([second].into()));
        let lost = "n0 discarded write 1/n0 to x, although no client had read and \
                    then overwritten it";
        assert_eq!(observe(&restarted, cx.effects()), Err(lost.into()));
    }

    #[test]
    fn a_write_must_follow_its_dependencies() {
        let (mut causes, mut here, mut there) =
            (CausalVisibility::default(), node(0, None), node(1, None));
        let (mut ann, mut fresh) =
            (TestClient::default(), node(2, Some(Flaw::AppliesBeforeDependencies)));
        assert_eq!(execute(&mut causes, &mut here, &mut ann, "put x 1"), Ok(()));
        assert_eq!(execute(&mut causes, &mut here, &mut ann, "put y 2"), Ok(()));
        let last = Rc::clone(here.log.values().next_back().expect("the log has two writes"));
        for (node, expected) in [
            (&mut there, None),
            (
                &mut fresh,
                Some(
                    "n2 made a write visible before its dependencies: the write was `y = 2 (2/n0)",
                ),
            ),
        ] {
            let mut cx = Context::bare(node.me, 3);
            node.on_message(&mut cx, NodeId(0), Message::Writes([last.clone()].into()));
            let observed = causes.observe(&step(node.me.0, node, cx.effects()));
            assert_eq!(observed.is_err(), expected.is_some());
            assert!(expected.is_none_or(|expected| observed.is_err_and(|error| error.starts_with(expected))));
        }
    }

    #[test]
    fn reused_write_ids_and_repeated_writes_are_detected() {
        let (mut node, mut again) = (node(0, None), node(0, None));
        let (mut one, mut once) = (UniqueWriteIds::default(), AtMostOnceWrites::default());
        let first = TestClient::default().effects(&mut node, "put x 1");
        for expected in [true, false] {
            assert_eq!(once.observe(&step(0, &node, &first)).is_ok(), expected);
        }
        assert_eq!(one.observe(&step(0, &node, &first)), Ok(()));
        // A node that has lost its disk restarts its sequence numbers at 1.
        TestClient::default().execute(&mut again, "get x");
        let second = TestClient { id: 7, ..TestClient::default() }.effects(&mut again, "put x 2");
        let error = one.observe(&step(0, &again, &second)).expect_err("the dot is taken");
        assert!(error.contains("but that ID already belonged to"), "{error}");
    }

    #[test]
    fn acknowledged_writes_must_survive_a_restart() {
        let (mut kept, mut node, fresh) =
            (WriteDurability::default(), node(0, None), node(0, None));
        assert_eq!(execute(&mut kept, &mut node, &mut TestClient::default(), "put x 1"), Ok(()));
        let restarts = |kept: &mut WriteDurability, node: &Node| {
            kept.observe(&Step { incarnation: 1, ..step(0, &**node, &[]) })
        };
        assert_eq!(restarts(&mut kept.clone(), &node), Ok(()));
        let error = "n0 lost writes in a crash: its replies reflected the writes [1/n0], but it \
                     recovered only []";
        assert_eq!(restarts(&mut kept, &fresh), Err(error.into()));
    }

    #[test]
    fn a_node_that_may_be_shut_down_has_handed_over() {
        let (mut handed, mut node) =
            (HandoffCompleteness::default(), node(0, Some(Flaw::RetiresWithoutHandoff)));
        let mut ann = TestClient::default();
        assert_eq!(execute(&mut handed, &mut node, &mut ann, "put x 1"), Ok(()));
        let error = "n0 retired before any remaining node had received all of its writes: [1/n0]";
        assert_eq!(execute(&mut handed.clone(), &mut node, &mut ann, "retire"), Err(error.into()));
        // Retiring is allowed once another node has applied the write.
        handed.applied.nodes.insert(NodeId(1), (0, node.known().clone()));
        assert_eq!(execute(&mut handed.clone(), &mut node.clone(), &mut ann, "retire"), Ok(()));
        handed.retired.insert(NodeId(1));
        assert_eq!(execute(&mut handed, &mut node, &mut ann, "retire"), Err(error.into()));
    }
}
