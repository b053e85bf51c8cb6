//! The rules on which the membership rests. Each begins with its reason and the correct line; the flaws that break it follow.

use sim_protocol_parts::peers::sample_without;
use sim_protocol_parts::prelude::*;

use super::wire::{Health, Status};
use super::{Flaw, Swim};

impl Swim {
    fn has(&self, flaw: Flaw) -> bool {
        self.config.flaw == Some(flaw)
    }

    /// The member whose turn it is. Each of the others has one place in the cycle, so that every crash is noticed.
    pub(super) fn member_at(&self, cx: &Context<Self>, place: u32) -> NodeId {
        let place = place as usize;
        let is_skipped = self.has(Flaw::SkipsTheLast) && place + 1 == cx.peers().len();
        cx.peers().get(if is_skipped { 0 } else { place })
    }

    /// Whether a member is pinged when it has its turn. Those that are believed to be dead are too: two sides of a partition
    /// that have declared each other dead would not find each other again.
    pub(super) fn is_pinged(&self, member: NodeId) -> bool {
        !(self.has(Flaw::ForsakesTheDead) && self.dead.contains(member))
    }

    /// Members that may reach the target where this one does not: none of them is believed to be dead. Where most members
    /// are dead, one lost ping would otherwise be enough to suspect the target.
    #[track_caller]
    pub(super) fn helpers(&self, cx: &mut Context<Self>, target: NodeId) -> NodeSet {
        let count = self.config.helpers as usize;
        if self.has(Flaw::AsksTheDead) {
            let mut drawn = cx.sample(count);
            drawn.remove(target);
            return drawn;
        }
        let mut left_out = self.dead.clone();
        left_out.insert(target);
        sample_without(cx, count, &left_out)
    }

    /// The state of a member that did not answer: suspected, and not dead yet. Messages are lost, and it needs
    /// time to refute the suspicion.
    pub(super) fn health_of_silent(&self) -> Health {
        if self.has(Flaw::NoSuspicion) { Health::Dead } else { Health::Suspect }
    }

    /// A member has answered. That does not refute a suspicion of it, since only the member itself begins its incarnations:
    /// the ping has told it of the suspicion.
    #[track_caller]
    pub(super) fn on_answer(&mut self, cx: &mut Context<Self>, member: NodeId) {
        let known = self.status_of(member);
        if self.has(Flaw::RefutesForOthers) && known.health == Health::Suspect {
            let incarnation = known.incarnation + 1;
            self.learn(cx, member, Status { incarnation, health: Health::Alive });
        }
    }

    /// Whether a statement overrides what this member knows. Only a newer one does, in whatever order they come. A later
    /// incarnation brings back a dead member too: it may only have been slow.
    pub(super) fn overrides(&self, said: Status, known: Status) -> bool {
        match self.config.flaw {
            Some(Flaw::TakesTheLatest) => said != known,
            // As the paper has it: no member comes back under its name.
            Some(Flaw::DeadForEver) => said > known && known.health != Health::Dead,
            _ => said > known,
        }
    }

    /// Others say how this member is. If they doubt that it is alive, it begins another incarnation, which overrides that.
    pub(super) fn refute(&mut self, said: Status) {
        let is_doubted = said.health != Health::Alive && said.incarnation >= self.incarnation;
        // A member that was restarted does not know its last incarnation.
        let is_behind = said.incarnation > self.incarnation;
        if (is_doubted || is_behind) && !self.has(Flaw::NeverRefutes) {
            self.incarnation = said.incarnation + u32::from(is_doubted);
            self.news.insert(self.me, 0);
        }
    }
}
