//! Connects a server's machine to its [`StallWatch`](crate::common::stalls::StallWatch).

use sim_core::subject::Readiness;
use sim_core::{NodeId, Time};

use super::{ConfigError, Host, HostOutput};
use crate::common::stalls::SignOfHealth;

impl Host {
    /// The calls of the client, and of a script beside the server, cannot be what keeps the server from working.
    pub(super) fn record_declined_calls(&mut self, now: Time) {
        let mut calls = self.guest.take_declined_calls();
        calls.retain(|(job, _)| {
            self.client != Some(*job)
                && (self.channel_of(*job).is_none() || self.tests.job_of_plain_test() == Some(*job))
                && (!self.actions.has_script(*job) || self.is_stopped_by_action())
        });
        self.stalls.on_step(now, calls, self.guest.deadline());
    }

    /// Tells the run what the last step, which produced `events`, has shown about declined calls.
    pub(in crate::linux::node) fn publish_stalls(&mut self, node: NodeId, events: &[HostOutput]) {
        for event in events {
            if let HostOutput::Reply(_, reply) = event {
                self.stalls.on_reply(reply.body());
            }
        }
        let sign = match self.plan.client {
            Some(_) => SignOfHealth::OwnReplies,
            None if self.plan.cluster.has_client => SignOfHealth::AnyReplies,
            None => SignOfHealth::Readiness,
        };
        // A test has only shown that a call is harmless once it has exited.
        let is_ready = !matches!(self.readiness(), Readiness::Waiting(_))
            && self.tests.job_of_plain_test().is_none();
        self.stalls.publish(node, is_ready, sign);
    }

    /// Adds the declined calls that can explain a missed deadline to the error about it. The scenario may still be
    /// wrong, because an installation has not shown yet which calls are harmless.
    pub(in crate::linux::node) fn with_stall(&self, mut error: ConfigError) -> ConfigError {
        error.what.extend(self.stalls.excuse(self.plan.host()).map(|it| format!("\n{it}")));
        error
    }
}
