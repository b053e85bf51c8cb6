//! The updates of which each replica has heard.

use sim_protocol_parts::prelude::*;

use crate::{Dot, Dots, Record, Replica, Update};

/// The updates of a run, and of which of them each replica has heard.
#[derive(Clone, Default, Hash, Debug)]
pub(super) struct Heard {
    updates: BTreeMap<Dot, Record>,
    replicas: BTreeMap<NodeId, (u32, Dots)>,
}

/// The updates of which a replica has heard in a step.
pub(super) struct News<'a> {
    /// The replica has just restarted, and the updates are all that it found on its disk.
    pub(super) is_restart: bool,
    /// The updates, each with the record of the replica at which it was asked for.
    pub(super) updates: Vec<(Update, &'a Record)>,
}

/// The updates that clients asked for in a step. A crash may have cut it: then the disk may have kept them or not.
pub(super) fn asked<'a>(step: &'a Step<'_, Replica>) -> impl Iterator<Item = (Update, &'a Record)> {
    step.effects.iter().filter_map(|effect| match effect {
        Effect::Write { record } => record.update.map(|update| (update, record)),
        _ => None,
    })
}

impl Heard {
    /// Takes in a step.
    pub(super) fn learn(&mut self, step: &Step<'_, Replica>) -> News<'_> {
        for (update, record) in asked(step) {
            self.updates.insert(update.dot, record.clone());
        }
        let mut dots = Vec::new();
        let mut is_restart = false;
        // The next process begins with what the disk kept, so a step that was cut says nothing here.
        if let Some(state) = step.state {
            let before = self.replicas.get(&step.node);
            is_restart = before.is_none_or(|(incarnation, _)| *incarnation != step.incarnation);
            if is_restart {
                let known = &state.state().known;
                dots.extend(known.iter());
                self.replicas.insert(step.node, (step.incarnation, known.clone()));
            } else if let Some((_, known)) = self.replicas.get_mut(&step.node) {
                let records = step.records().flat_map(|record| record.delta.known.iter());
                dots.extend(records.filter(|dot| known.insert(*dot)));
            }
        }
        let record = |dot: Dot| self.updates.get(&dot).and_then(|it| Some((it.update?, it)));
        News { is_restart, updates: dots.into_iter().filter_map(record).collect() }
    }
}
