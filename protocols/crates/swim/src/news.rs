//! Dissemination of membership updates, which are piggybacked on pings and acknowledgements (§4.1).

use sim_protocol_parts::prelude::*;

use super::Swim;
use super::wire::{Health, Message, News, Status, What};

impl Swim {
    /// Sends a message with piggybacked updates.
    pub(super) fn send(&mut self, cx: &mut Context<Self>, to: NodeId, what: What) {
        let news = self.news_for(cx, to);
        cx.send(to, Message { what, incarnation: self.incarnation, news });
    }

    /// Applies the updates in a message, which also proves that its sender is alive.
    pub(super) fn hear(
        &mut self,
        cx: &mut Context<Self>,
        from: NodeId,
        incarnation: u32,
        news: &News,
    ) {
        let alive = Status { incarnation, health: Health::Alive };
        if alive > self.status_of(from) {
            self.learn(cx, from, alive);
        }
        for &(member, status) in news.iter() {
            self.learn(cx, member, status);
        }
    }

    /// Selects the updates for a message: any status that the receiver needs to refute, followed by the least
    /// frequently sent updates.
    fn news_for(&mut self, cx: &Context<Self>, to: NodeId) -> News {
        let about_it = self.status_of(to);
        let refutes = (about_it.health != Health::Alive).then_some((to, about_it));
        if self.news.is_empty() {
            return refutes.into_iter().collect();
        }
        let mut least: Vec<(u32, NodeId)> =
            self.news.iter().map(|(&member, &told)| (told, member)).collect();
        least.sort_unstable();
        least.truncate(self.config.news as usize);
        let nodes = u32::try_from(cx.peers().len() + 1).expect("below a u32");
        let most = self.config.repeats * (u32::BITS - nodes.leading_zeros());
        for &(told, member) in &least {
            if told + 1 >= most {
                self.news.remove(&member);
            } else {
                self.news.insert(member, told + 1);
            }
        }
        let told = least.into_iter().map(|(_, member)| member).filter(|member| *member != to);
        let told = told.map(|member| (member, self.status_of(member)));
        refutes.into_iter().chain(told).collect()
    }
}
