//! Changes the cluster's membership without interrupting service to clients (Raft §6, dissertation chapter 4).
//!
//! An administrator specifies the target membership, and the leader gets there in steps. Each step is a log entry, and
//! must be committed before the next one starts:
//!
//! 1. A new node first becomes a *learner*. It receives entries but does not count towards majorities, so the cluster
//!    does not stall while it catches up (§4.2.1).
//! 2. Once the learners have caught up, the leader changes the set of voters. A single voter can be added or removed
//!    directly, because the old and new majorities always overlap (§4.1). Larger changes go through a *joint*
//!    configuration, in which every decision needs a majority of both the old and the new voters (Raft §6).
//! 3. If the cluster is in a joint configuration, the leader moves it to the final configuration. It does this even if
//!    the change was started by an earlier leader.
//!
//! A leader must commit an entry from its own term before it starts a change. Otherwise, two leaders could each add or
//! remove one voter without knowing about the other's uncommitted change, and the resulting majorities might not
//! overlap. This rule was published after the dissertation (Ongaro, *bug in single-server membership changes*,
//! raft-dev, 10 July 2015).

use sim_protocol_parts::machine::StateMachine;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::request::{AdminCommand, Reply};

use super::log::{Entry, EntryPayload, Index};
use super::members::MembershipConfig;
use super::reads::ReadState;
use super::wire::Timer;
use super::{Raft, Role};

/// A membership change in progress.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct MembershipChange {
    order: AdminCommand,
    /// The ID of the administrator's request, which is answered when the change completes.
    id: RequestId,
    catching_up: Option<CatchUpRound>,
}

/// One round of replication to new members that are catching up. A round ends once the new members have every entry
/// that was in the leader's log at the start of the round (Raft dissertation §4.2.1).
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct CatchUpRound {
    number: u32,
    upto: Index,
    began: Time,
}

/// The number of catch-up rounds after which the leader gives up on a slow learner (§4.2.1).
const MAX_CATCH_UP_ROUNDS: u32 = 10;

/// Returns the membership that `order` asks for, or `None` if it is not a membership change.
fn target(order: &AdminCommand, now: &MembershipConfig) -> Option<MembershipConfig> {
    Some(match order {
        AdminCommand::Add(node) => now.with_voter(*node),
        AdminCommand::Remove(node) => now.without(*node),
        AdminCommand::Learn(node) => now.with_learner(*node),
        AdminCommand::Members(voters) => now.with_voters(voters),
        AdminCommand::Transfer(_) => return None,
    })
}

/// Methods with which the leader carries out a membership change.
impl<M: StateMachine> Raft<M> {
    /// Starts a membership change. If a change is already in progress, the request is only accepted if it is a retry of
    /// that change.
    pub(super) fn change_members(
        &mut self,
        cx: &mut Context<Self>,
        id: RequestId,
        order: AdminCommand,
    ) {
        let target = target(&order, &self.members);
        let has_voters = target.is_some_and(|target| !target.voters().is_empty());
        match &mut self.change {
            Some(change) if change.order == order => change.id = id,
            None if has_voters => {
                self.change = Some(MembershipChange { order, id, catching_up: None });
                self.advance_change(cx);
            }
            _ => cx.redirect(id, None),
        }
    }

    /// Advances the pending membership change, if any. This is also called on every heartbeat, so that the leader can
    /// give up on a learner that never responds.
    pub(super) fn retry_change(&mut self, cx: &mut Context<Self>) {
        if self.change.is_some() {
            self.advance_change(cx);
        }
    }

    /// Takes the next step towards the target membership, if possible.
    pub(super) fn advance_change(&mut self, cx: &mut Context<Self>) {
        if !self.is_leader() || !self.may_change(cx) {
            return;
        }
        if self.members.is_joint() {
            cx.reached("joint_left");
            return self.append_members(cx, self.members.settled());
        }
        let Some(target) = self.change.as_ref().and_then(|c| target(&c.order, &self.members))
        else {
            return;
        };
        let new = |node: &NodeId| !self.members.voters().contains(*node);
        let new: NodeSet = target.voters().iter().filter(new).collect();
        if target == *self.members {
            if let Some(done) = self.change.take() {
                cx.reached("members_changed");
                cx.reply(done.id, Reply::Done);
            }
        } else if new.overlap(self.members.learners()) < new.len() {
            let learn = |members: MembershipConfig, node| members.with_learner(node);
            self.append_members(cx, new.iter().fold(MembershipConfig::clone(&self.members), learn));
        } else if new.is_empty() || self.has_caught_up(cx, &new) {
            if self.may_change_at_once(&target) {
                self.append_members(cx, target);
            } else {
                cx.reached("joint_entered");
                self.append_members(cx, self.members.joint_with(target));
            }
        }
    }

    /// Returns whether both the latest configuration and an entry from the current term are committed.
    fn may_change(&self, cx: &mut Context<Self>) -> bool {
        let is_committed = self.configurations.latest().0 <= self.commit;
        let may_change = is_committed && self.knows_all_changes();
        if is_committed && !may_change {
            cx.reached("reconfiguration_deferred");
        }
        may_change
    }

    /// Appends a configuration to the log. It takes effect immediately, before it is committed.
    fn append_members(&mut self, cx: &mut Context<Self>, members: MembershipConfig) {
        let action = EntryPayload::Members(Rc::new(members));
        self.append(cx, Entry::new(self.term, action));
        self.flush(cx);
        self.replicate(cx);
        self.advance_commit(cx);
    }

    /// Returns whether the learners in `new` have caught up enough to become voters. They must either have the whole
    /// log, or have completed the latest round of replication within an election timeout (Raft dissertation §4.2.1).
    fn has_caught_up(&mut self, cx: &mut Context<Self>, new: &NodeSet) -> bool {
        let (now, last) = (cx.now(), self.log.last().index);
        let Role::Leader(leadership) = &self.role else { return false };
        let slowest = new.iter().map(|node| leadership.matched(node)).min().unwrap_or_default();
        let Some(change) = &mut self.change else { return false };
        let round =
            change.catching_up.get_or_insert(CatchUpRound { number: 1, upto: last, began: now });
        let (timeout, took) = (self.config.election_timeout, now.since(round.began));
        let caught_up = slowest >= last || slowest >= round.upto && took < timeout.shortest();
        if slowest >= round.upto {
            *round = CatchUpRound { number: round.number + 1, upto: last, began: now };
        }
        if caught_up {
            cx.reached("learner_caught_up");
        } else if round.number > MAX_CATCH_UP_ROUNDS
            || took.as_nanos() / u64::from(MAX_CATCH_UP_ROUNDS) >= timeout.longest().as_nanos()
        {
            // Abandon the change, leaving the slow node as a learner. The administrator gets no reply, and may retry.
            cx.reached("catch_up_abandoned");
            self.change = None;
        }
        caught_up
    }

    /// Steps down if this node is the leader but is no longer a voter. It waits until the configuration that removed it
    /// has been committed (§4.2.2).
    pub(super) fn resign_if_removed(&mut self, cx: &mut Context<Self>) {
        let settled = self.configurations.latest().0 <= self.commit;
        if !self.is_leader() || self.members.has_voter(self.me) || !settled {
            return;
        }
        cx.reached("removed_leader_resigned");
        // Tell the other members the new commit index before stepping down.
        self.replicate(cx);
        self.stop_leading(cx);
    }

    /// Steps down to follower and discards the leader's state.
    pub(super) fn stop_leading(&mut self, cx: &mut Context<Self>) {
        self.role = Role::Follower;
        self.leader = None;
        self.reads = ReadState::default();
        self.change = None;
        cx.cancel_timer(Timer::Heartbeat);
        // Start the election timer, which was not running while this node was the leader.
        cx.set_timer(Timer::Election, self.config.election_timeout);
    }
}

/// Methods that keep the current membership in sync with the log. All nodes use them, not just the leader.
impl<M: StateMachine> Raft<M> {
    /// Called when an entry is appended to the log. If the entry contains a configuration, switches to that
    /// configuration.
    pub(super) fn note_appended(&mut self, index: Index, action: &EntryPayload<M::Command>) {
        let EntryPayload::Members(members) = action else { return };
        self.configurations.append(index, Rc::clone(members));
        self.apply_latest_configuration();
    }

    /// Called when the log is truncated. If the latest configuration entry was removed, reverts to an earlier
    /// configuration and returns `true`.
    pub(super) fn note_truncated(&mut self, from: Index) -> bool {
        let undone = self.configurations.truncate(from);
        if undone {
            self.apply_latest_configuration();
        }
        undone
    }

    pub(super) fn apply_latest_configuration(&mut self) {
        let before =
            std::mem::replace(&mut self.members, Rc::clone(self.configurations.latest().1));
        let last = self.log.last().index;
        if let Role::Leader(leadership) = &mut self.role {
            leadership.admit(&self.members, last);
            // Reset the replication progress of any newly added members. Only the learners need to be checked, because
            // every new member starts as a learner.
            let is_new =
                |node: &NodeId| !before.has_voter(*node) && !before.learners().contains(*node);
            for node in self.members.learners().iter().filter(is_new) {
                leadership.readmit(node, last);
            }
        }
    }

    /// Returns whether this node may start an election. A voter that has been removed may still start elections until
    /// it knows that its removal is committed. Until then, it might be the only node that can win an election (§4.2.2).
    pub(super) fn may_campaign(&self, cx: &mut Context<Self>) -> bool {
        let committed = self.configurations.at(self.commit);
        if self.members.has_voter(self.me) || committed.has_voter(self.me) {
            return true;
        }
        let mut between = self.configurations.undecided(self.commit);
        let is_between = between.any(|members| members.has_voter(self.me));
        if is_between {
            cx.reached("interim_voter_campaigned");
        }
        self.may_be_needed(is_between)
    }
}

#[cfg(test)]
mod tests {
    use sim_core::Protocol;
    use sim_core::protocol::Effect;

    use super::super::flaw::Flaw;
    use super::super::testing::{committed, cx, flawed, in_term, leader, node};
    use super::super::{Message, Request, Term};
    use super::*;
    use sim_protocol_parts::kv::Kv;
    use sim_protocol_parts::testing::request;

    /// A leader of term 1 whose first entry is committed.
    fn settled() -> Raft<Kv> {
        committed(1, leader(1, &[1]))
    }

    fn send_admin_command(node: &mut Raft<Kv>, order: AdminCommand) -> Vec<String> {
        effects_of(|cx| node.on_request(cx, request(1), Request::Order(order)))
    }

    fn appended(node: &mut Raft<Kv>, follower: u32, matched: u64) -> Vec<String> {
        let message: Message<Kv> = Message::Appended { term: node.term, matched: Index(matched) };
        effects_of(|cx| node.on_message(cx, NodeId(follower), message))
    }

    /// Runs a handler and returns its effects, leaving out sent messages and disk flushes.
    fn effects_of(run: impl FnOnce(&mut Context<Raft<Kv>>)) -> Vec<String> {
        let mut cx = cx();
        run(&mut cx);
        let is_relevant =
            |effect: &Effect<Raft<Kv>>| !matches!(effect, Effect::Flush | Effect::Send { .. });
        cx.take_effects()
            .iter()
            .filter(|e| is_relevant(e))
            .map(|effect| format!("{effect:?}"))
            .collect()
    }

    fn set(nodes: &[u32]) -> NodeSet {
        nodes.iter().copied().map(NodeId).collect()
    }

    #[test]
    fn a_new_voter_is_a_learner_until_it_has_caught_up() {
        let mut node = settled();
        let learning = ["write Append(1/2 members {n0, n1, n2}, learning {n3})"];
        assert_eq!(send_admin_command(&mut node, AdminCommand::Add(NodeId(3))), learning);
        assert!(send_admin_command(&mut node, AdminCommand::Add(NodeId(3))).is_empty(), "a retry");
        assert_eq!(
            send_admin_command(&mut node, AdminCommand::Add(NodeId(4))),
            ["=> c1#1 ask another"]
        );
        assert_eq!(
            appended(&mut node, 1, 2),
            ["reached entry_committed"],
            "the learner has no entries yet"
        );
        assert_eq!(
            appended(&mut node, 3, 2),
            ["reached learner_caught_up", "write Append(1/3 members {n0, n1, n2, n3})"]
        );
        assert!(appended(&mut node, 1, 3).is_empty(), "two of four");
        assert_eq!(
            appended(&mut node, 3, 3),
            ["reached entry_committed", "reached members_changed", "=> c1#1 done"]
        );
    }

    #[test]
    fn several_voters_change_through_a_joint_configuration() {
        let mut node = settled();
        send_admin_command(&mut node, AdminCommand::Members(set(&[0, 3, 4])));
        appended(&mut node, 1, 2);
        appended(&mut node, 3, 2);
        let entered = [
            "reached learner_caught_up",
            "reached joint_entered",
            "write Append(1/3 members {n0, n1, n2} and {n0, n3, n4})",
        ];
        assert_eq!(appended(&mut node, 4, 2), entered);
        assert!(appended(&mut node, 3, 3).is_empty(), "the new majority alone");
        assert_eq!(
            appended(&mut node, 1, 3),
            [
                "reached entry_committed",
                "reached joint_left",
                "write Append(1/4 members {n0, n3, n4})"
            ]
        );
        let done = ["reached entry_committed", "reached members_changed", "=> c1#1 done"];
        assert_eq!(appended(&mut node, 4, 4), done);
    }

    #[test]
    fn a_new_leader_leaves_the_joint_configuration_that_it_finds() {
        let mut node = in_term(1, node(&[1]));
        let both = MembershipConfig::clone(&node.members)
            .joint_with(MembershipConfig::new(set(&[0, 3, 4])));
        node.append(&mut cx(), Entry::new(Term(1), EntryPayload::Members(Rc::new(both))));
        node.on_timer(&mut cx(), Timer::Election);
        for voter in [1, 3] {
            assert!(!node.is_leader());
            let vote = Message::Vote { term: Term(2), granted: true };
            node.on_message(&mut cx(), NodeId(voter), vote);
        }
        assert!(node.is_leader(), "with both majorities");
        appended(&mut node, 1, 3);
        assert_eq!(
            appended(&mut node, 3, 3)[2..],
            ["reached joint_left", "write Append(2/4 members {n0, n3, n4})"]
        );
    }

    #[test]
    fn a_leader_delays_a_change_until_an_entry_of_its_term_is_committed() {
        let new = || committed(1, leader(2, &[1, 2]));
        let removed = "write Append(2/3 members {n0, n1})";
        let mut node = new();
        assert_eq!(
            send_admin_command(&mut node, AdminCommand::Remove(NodeId(2))),
            ["reached reconfiguration_deferred"]
        );
        assert_eq!(appended(&mut node, 1, 2), ["reached entry_committed", removed]);
        let mut node = flawed(Flaw::SingleServerWithoutOwnTermCommit, new());
        assert_eq!(send_admin_command(&mut node, AdminCommand::Remove(NodeId(2))), [removed]);
    }

    #[test]
    fn flawed_several_voters_change_at_once() {
        let mut node = flawed(Flaw::NoJointConsensus, settled());
        let changed = ["write Append(1/2 members {n0})"];
        assert_eq!(send_admin_command(&mut node, AdminCommand::Members(set(&[0])))[..1], changed);
    }

    #[test]
    fn a_leader_that_was_removed_leads_until_that_is_committed() {
        let mut node = settled();
        assert_eq!(
            send_admin_command(&mut node, AdminCommand::Remove(NodeId(0))),
            ["write Append(1/2 members {n1, n2})"]
        );
        assert!(appended(&mut node, 1, 2).is_empty(), "it does not count itself");
        assert_eq!(
            appended(&mut node, 2, 2),
            [
                "reached entry_committed",
                "reached members_changed",
                "=> c1#1 done",
                "reached removed_leader_resigned",
                "cancel Heartbeat",
                "timer Election in 150ms..300ms",
            ]
        );
        assert_eq!(node.role(), "follower");
        assert!(
            effects_of(|cx| node.on_timer(cx, Timer::Election)).is_empty(),
            "it starts no election"
        );
    }

    #[test]
    fn there_is_always_a_voter() {
        let mut node = settled();
        assert_eq!(
            send_admin_command(&mut node, AdminCommand::Members(set(&[]))),
            ["=> c1#1 ask another"]
        );
    }

    #[test]
    fn a_learner_that_does_not_reply_is_given_up() {
        let mut node = settled();
        send_admin_command(&mut node, AdminCommand::Add(NodeId(3)));
        appended(&mut node, 1, 2);
        let (mut cx, late) = (cx(), Time::from_nanos(3_000_000_000));
        cx.set_clocks(late, late);
        node.on_timer(&mut cx, Timer::Heartbeat);
        assert_eq!(cx.effects()[0], "reached catch_up_abandoned");
        assert_eq!(node.change, None);
    }

    #[test]
    fn the_last_configuration_in_the_log_is_in_force_until_it_is_truncated() {
        let mut node = settled();
        send_admin_command(&mut node, AdminCommand::Remove(NodeId(2)));
        assert_eq!(format!("{:?}", node.members()), "{n0, n1}");
        node.role = Role::Follower;
        assert!(node.note_truncated(Index(2)));
        assert_eq!(format!("{:?}", node.members()), "{n0, n1, n2}");
    }

    #[test]
    fn a_removed_voter_may_start_elections_until_its_removal_is_committed() {
        let mut node = settled();
        send_admin_command(&mut node, AdminCommand::Remove(NodeId(0)));
        node.role = Role::Follower;
        assert!(node.may_campaign(&mut cx()));
        node.commit = Index(2);
        assert!(!node.may_campaign(&mut cx()));
        // The node was added and removed again, and does not know which of these entries are committed.
        let without = Rc::clone(node.configurations.latest().1);
        node.configurations.append(Index(3), Rc::new(without.with_voter(NodeId(0))));
        node.configurations.append(Index(4), without);
        assert!(node.may_campaign(&mut cx()));
        assert!(!flawed(Flaw::RemovedVoterNeverCampaigns, node).may_campaign(&mut cx()));
    }
}
