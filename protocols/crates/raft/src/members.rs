//! Cluster membership and quorums (Raft §6, dissertation chapter 4).

use sim_protocol_parts::prelude::*;

use super::config::{Config, InitialRole};

/// A membership configuration. Electing a leader or committing an entry requires a majority of its voters.
#[derive(Clone, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serialize", derive(serde::Serialize, Deserialize))]
pub struct MembershipConfig {
    voters: NodeSet,
    /// The old voters if this is a joint configuration, and empty otherwise. In a joint configuration, a decision needs
    /// a majority of both the old and the new voters (joint consensus, Raft §6).
    outgoing: NodeSet,
    /// The members that receive entries, but have no vote (dissertation §4.2.1).
    learners: NodeSet,
}

impl MembershipConfig {
    /// Creates a configuration without learners.
    #[must_use]
    pub const fn new(voters: NodeSet) -> Self {
        Self { voters, outgoing: NodeSet::new(), learners: NodeSet::new() }
    }

    /// Returns the cluster's initial configuration.
    #[must_use]
    pub fn initial(cluster: &Cluster<Config>) -> Self {
        let with = |membership| {
            let nodes = (0..cluster.size()).map(NodeId);
            nodes.filter(|&node| cluster.config(node).membership == membership).collect()
        };
        Self { learners: with(InitialRole::Learner), ..Self::new(with(InitialRole::Voter)) }
    }

    /// Returns a copy in which `node` is a learner.
    #[must_use]
    pub fn with_learner(&self, node: NodeId) -> Self {
        let mut members = self.without(node);
        members.learners.insert(node);
        members
    }

    /// Returns a copy in which `node` is a voter.
    #[must_use]
    pub fn with_voter(&self, node: NodeId) -> Self {
        let mut members = self.without(node);
        members.voters.insert(node);
        members
    }

    /// Returns a copy without `node`.
    #[must_use]
    pub fn without(&self, node: NodeId) -> Self {
        let mut members = self.clone();
        members.voters.remove(node);
        members.learners.remove(node);
        members
    }

    /// Returns a configuration with exactly these voters. Learners that are not promoted remain learners.
    #[must_use]
    pub fn with_voters(&self, voters: &NodeSet) -> Self {
        let learners = self.learners.iter().filter(|&node| !voters.contains(node)).collect();
        Self { learners, ..Self::new(voters.clone()) }
    }

    /// Returns the joint configuration for the transition to `new` (Raft §6).
    #[must_use]
    pub fn joint_with(&self, new: Self) -> Self {
        Self { outgoing: self.voters.clone(), ..new }
    }

    /// Returns the configuration that replaces this joint configuration once the transition is complete. Only the new
    /// voters keep their votes.
    #[must_use]
    pub fn settled(&self) -> Self {
        Self { outgoing: NodeSet::new(), ..self.clone() }
    }

    /// Returns how many voters would have to be added or removed to turn this configuration into `other`.
    #[must_use]
    pub fn votes_changed(&self, other: &Self) -> usize {
        self.voters.len() + other.voters.len() - 2 * self.voters.overlap(&other.voters)
    }

    /// Returns the voters. In a joint configuration, these are the new voters.
    #[must_use]
    pub const fn voters(&self) -> &NodeSet {
        &self.voters
    }

    /// Returns the members that receive entries but cannot vote.
    #[must_use]
    pub const fn learners(&self) -> &NodeSet {
        &self.learners
    }

    /// Returns whether this is a joint configuration.
    #[must_use]
    pub fn is_joint(&self) -> bool {
        !self.outgoing.is_empty()
    }

    /// Returns whether `node` is a voter.
    #[must_use]
    pub fn has_voter(&self, node: NodeId) -> bool {
        self.voters.contains(node) || self.outgoing.contains(node)
    }

    /// Returns whether `nodes` includes a majority of the voters, or of both the old and new voters in a joint
    /// configuration. `majority` maps a number of voters to the quorum size.
    pub fn is_quorum(&self, nodes: &NodeSet, majority: impl Fn(usize) -> usize) -> bool {
        self.sets().all(|set| set.overlap(nodes) >= majority(set.len()))
    }

    /// Returns the highest value, such as a match index, that a quorum has reached. Returns `None` if that value does
    /// not exceed `known`. In a joint configuration, a quorum needs a majority of both voter sets.
    pub fn reached_beyond<T: Ord + Copy>(
        &self,
        known: T,
        reached_by: impl Fn(NodeId) -> T,
        majority: impl Fn(usize) -> usize,
    ) -> Option<T> {
        // Two of three voters have reached the median, which needs no loop with unpredictable branches.
        let mut marks = self.voters.iter().map(&reached_by);
        if let (Some(a), Some(b), Some(c), None) =
            (marks.next(), marks.next(), marks.next(), marks.next())
            && majority(3) == 2
            && !self.is_joint()
        {
            return Some(a.min(b).max(a.max(b).min(c))).filter(|median| *median > known);
        }
        let reached = |set: &NodeSet| {
            let enough = majority(set.len());
            let (mut reached, mut last) = (None, known);
            loop {
                let (mut count, mut least) = (0, None);
                for mark in set.iter().map(&reached_by).filter(|mark| *mark > last) {
                    count += 1;
                    least = Some(least.map_or(mark, |least| mark.min(least)));
                }
                // `count` voters have a value of `least` or higher. If they form a majority, a quorum has reached
                // `least`. If they are more than a bare majority, keep searching, because a quorum may also have
                // reached a higher value.
                match least {
                    Some(mark) if count > enough => (reached, last) = (least, mark),
                    Some(_) if count == enough => return least,
                    _ => return reached,
                }
            }
        };
        let mark = reached(&self.voters)?;
        if self.is_joint() { Some(reached(&self.outgoing)?.min(mark)) } else { Some(mark) }
    }

    /// Returns whether `node` is a member, either as a voter or as a learner.
    #[must_use]
    pub fn has(&self, node: NodeId) -> bool {
        self.has_voter(node) || self.learners.contains(node)
    }

    /// Returns all members, including learners.
    #[must_use]
    #[inline(always)]
    pub fn all(&self) -> NodeSet {
        let mut all = self.voters.clone();
        all.extend(&self.outgoing);
        all.extend(&self.learners);
        all
    }

    /// Returns all members except `me`.
    #[must_use]
    #[inline(always)]
    pub fn others(&self, me: NodeId) -> NodeSet {
        let mut others = self.all();
        others.remove(me);
        others
    }

    /// Returns the length needed for a table indexed by member ID.
    #[must_use]
    pub fn rows(&self) -> usize {
        let last = |set: &NodeSet| set.iter().last().map_or(0, |node| node.index() + 1);
        last(&self.voters).max(last(&self.outgoing)).max(last(&self.learners))
    }

    /// Iterates over the voter sets. A quorum must include a majority of each set.
    fn sets(&self) -> impl Iterator<Item = &NodeSet> {
        let outgoing = self.is_joint().then_some(&self.outgoing);
        std::iter::once(&self.voters).chain(outgoing)
    }
}

impl fmt::Debug for MembershipConfig {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.is_joint() {
            write!(f, "{:?} and ", self.outgoing)?;
        }
        write!(f, "{:?}", self.voters)?;
        if self.learners.is_empty() { Ok(()) } else { write!(f, ", learning {:?}", self.learners) }
    }
}

#[cfg(test)]
mod tests {
    use super::super::log::Index;
    use super::*;

    fn set(nodes: &[u32]) -> NodeSet {
        nodes.iter().copied().map(NodeId).collect()
    }

    fn more_than_half(voters: usize) -> usize {
        voters / 2 + 1
    }

    fn joint(old: &[u32], new: &[u32]) -> MembershipConfig {
        MembershipConfig::new(set(old)).joint_with(MembershipConfig::new(set(new)))
    }

    #[test]
    fn the_first_members_follow_from_the_config() {
        let with = |membership| Config { membership, ..Config::default() };
        let standings =
            [InitialRole::Voter, InitialRole::Learner, InitialRole::Outsider, InitialRole::Voter];
        let members = MembershipConfig::initial(&Cluster::new(standings.map(with).into()));
        assert_eq!(format!("{members:?}"), "{n0, n3}, learning {n1}");
    }

    #[test]
    fn members_are_added_and_removed() {
        let members = MembershipConfig::new(set(&[0, 1]));
        let three = members.with_learner(NodeId(2)).with_learner(NodeId(3)).with_voter(NodeId(2));
        assert_eq!(format!("{three:?}"), "{n0, n1, n2}, learning {n3}");
        assert_eq!(format!("{:?}", three.without(NodeId(3)).without(NodeId(0))), "{n1, n2}");
        assert_eq!(format!("{:?}", three.with_learner(NodeId(0))), "{n1, n2}, learning {n0, n3}");
        let others = three.joint_with(three.with_voters(&set(&[3, 4])));
        assert_eq!(format!("{others:?}"), "{n0, n1, n2} and {n3, n4}");
        assert_eq!(others.settled(), MembershipConfig::new(set(&[3, 4])));
        assert_eq!(three.votes_changed(&others), 5);
        assert_eq!(three.votes_changed(&members), 1);
    }

    #[test]
    fn only_voters_count_for_a_majority() {
        let members = MembershipConfig {
            learners: set(&[7, 8, 9]),
            ..MembershipConfig::new(set(&[0, 1, 2, 5]))
        };
        let decides = |nodes: &[u32]| members.is_quorum(&set(nodes), more_than_half);
        assert!(decides(&[0, 1, 5]));
        assert!(!decides(&[0, 1]), "a half");
        assert!(!decides(&[0, 1, 3, 7, 8, 9]), "learners and non-members");
    }

    #[test]
    fn a_joint_configuration_needs_both_majorities() {
        let members = joint(&[0, 1, 2], &[2, 3, 4]);
        let decides = |nodes: &[u32]| members.is_quorum(&set(nodes), more_than_half);
        assert!(decides(&[0, 2, 3]));
        assert!(!decides(&[0, 1, 2]), "the old ones alone");
        assert!(!decides(&[2, 3, 4]), "the new ones alone");
    }

    #[test]
    fn the_mark_of_a_majority_is_found() {
        let matched = |node: NodeId| Index([9, 4, 7, 5, 0][node.index()]);
        let beyond = |known, members: &MembershipConfig| {
            members.reached_beyond(Index(known), matched, more_than_half).map(|Index(mark)| mark)
        };
        let three = MembershipConfig::new(set(&[0, 1, 2]));
        assert_eq!([0, 6, 7].map(|known| beyond(known, &three)), [Some(7), Some(7), None]);
        assert_eq!(beyond(0, &MembershipConfig::new(set(&[0, 1, 2, 3]))), Some(5));
        let half = joint(&[0, 1, 2], &[1, 3, 4]);
        assert_eq!(beyond(3, &half), Some(4), "the slower half counts");
        assert_eq!(beyond(4, &half), None, "the faster one alone does not");
        let learner =
            MembershipConfig { learners: set(&[0]), ..MembershipConfig::new(set(&[1, 3, 4])) };
        assert_eq!(beyond(0, &learner), Some(4), "a learner does not count");
    }

    #[test]
    fn all_members_have_a_row() {
        let members = MembershipConfig { learners: set(&[6]), ..joint(&[0, 1], &[1, 4]) };
        assert_eq!(members.others(NodeId(1)), set(&[0, 4, 6]));
        assert_eq!(members.others(NodeId(9)), set(&[0, 1, 4, 6]));
        assert_eq!(members.rows(), 7);
        assert!(members.has_voter(NodeId(0)) && !members.has_voter(NodeId(6)));
    }
}
