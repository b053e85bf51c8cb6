//! Chooses the steps that a summary shows to explain a failure.

use std::collections::{BTreeMap, BTreeSet};

use sim_core::RequestId;
use sim_core::internal::plan::Endpoint;
use sim_run::trace::line::{LineKind, LineStyle, LineTopic};
use sim_run::trace::trace_buffer::{EventOutline, LineOutline};

use super::{RECENT_EVENTS, Summary, is_scripted};

/// The maximum length of the chain of causes that ends at the violation.
const MAX_CAUSES: usize = 6;
/// The maximum number of requests for which the nodes' steps are shown, in addition to those of the clients.
const MAX_DETAILED_REQUESTS: usize = 4;
/// Recent steps are added until the summary has this many lines, not counting the banners of faults.
const TARGET_LINES: usize = 40;

impl Summary<'_> {
    pub(super) fn add_steps_to_failure(&mut self) {
        self.add_causes();
        self.add_request_handling();
        let restart = self
            .blocks
            .range(..self.end)
            .rposition(|block| block.actor == self.suspect && block.has(LineTopic::Restart));
        if let Some(restart) = restart {
            self.show_step(restart);
        }
        self.add_recent_steps();
    }

    /// Follows the messages and syncs that led to the failure, back to a timer or a request.
    fn add_causes(&mut self) {
        let mut next = self.end.checked_sub(1);
        for _ in 0..MAX_CAUSES {
            let Some(index) = next else { return };
            self.show_step(index);
            let input = &self.blocks[index].lines[0];
            let is_origin =
                input.sort == LineKind::Timer || receives_request(&self.blocks[index]).is_some();
            next = self.trace.trace_buffer.cause_of(index).filter(|_| !is_origin);
        }
    }

    /// Shows how the nodes received and answered the offending requests, and the requests of a short script.
    fn add_request_handling(&mut self) {
        let trace = self.trace;
        let mut steps: BTreeMap<RequestId, Vec<usize>> = BTreeMap::new();
        let mut answered = BTreeSet::new();
        let is_wanted = |id: &RequestId| trace.offending.contains(id) || is_scripted(trace, *id);
        for (index, block) in self.blocks.range(..self.end).enumerate() {
            // A client may retry many times, so only the last attempt that a node accepted is shown.
            if let Some(id) = receives_request(block).filter(is_wanted)
                && !answered.contains(&id)
                && !block.lines.iter().any(is_redirect)
            {
                steps.insert(id, vec![index]);
            }
            let replies = block.lines.iter().filter(|line| is_reply(line));
            for id in replies.filter_map(|line| block.request(line)).filter(is_wanted) {
                if answered.insert(id) {
                    steps.entry(id).or_default().push(index);
                }
            }
        }
        if steps.len() > MAX_DETAILED_REQUESTS {
            steps.retain(|id, _| trace.offending.contains(id));
        }
        let mut steps: Vec<Vec<usize>> = steps.into_values().collect();
        steps.sort_unstable();
        for index in steps.into_iter().rev().take(MAX_DETAILED_REQUESTS).flatten() {
            self.show_step(index);
            // Whether the sync comes before or after the reply is often the mistake.
            self.show(index, |line| line.sort == LineKind::Disk);
        }
    }

    /// Fills the remaining room with the last steps of the nodes that are not routine.
    fn add_recent_steps(&mut self) {
        let blocks = self.blocks;
        let steps = self.shown.iter().filter(|(index, _)| !blocks[**index].is_banner());
        let mut lines: usize = steps.map(|(_, lines)| lines.len()).sum();
        for index in (0..self.end).rev().take(RECENT_EVENTS) {
            if lines >= TARGET_LINES {
                return;
            }
            if is_protocol_step(&blocks[index]) && !self.is_repetition(index) {
                let before = self.shown.get(&index).map_or(0, BTreeSet::len);
                self.show_step(index);
                lines += self.shown[&index].len() - before;
            }
        }
    }
}

/// Returns the request that a node receives in this step.
fn receives_request(block: &EventOutline) -> Option<RequestId> {
    block.request(&block.lines[0]).filter(|_| matches!(block.actor, Some(Endpoint::Machine(_))))
}

fn is_redirect(line: &LineOutline) -> bool {
    line.sort == LineKind::Client && line.line_style == LineStyle::Warning
}

fn is_reply(line: &LineOutline) -> bool {
    line.sort == LineKind::Client && line.line_style == LineStyle::Good
}

/// Whether a node does more in this step than wake up or talk to a client.
fn is_protocol_step(block: &EventOutline) -> bool {
    let matters = |line: &LineOutline| {
        line.line_style != LineStyle::Dim
            && line.topic != LineTopic::Crash
            && !matches!(line.sort, LineKind::Timer | LineKind::Client | LineKind::Start)
    };
    matches!(block.actor, Some(Endpoint::Machine(_))) && block.lines.iter().any(matters)
}
