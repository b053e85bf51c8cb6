//! Starts a machine's client program, and exchanges requests and replies with it.

use sim_core::{RequestId, Time};
use sim_linux::{JobId, StartKind};

use super::{ConfigError, Host, HostOutput, REPLIED, not_simulated};
use crate::common::log::clipped;
use crate::maelstrom::envelope::{Envelope, client, envelope};
use crate::maelstrom::handshake;
use crate::maelstrom::published::SIM;
use crate::workloads::message::Request;

impl Host {
    pub(super) fn on_client_output(&mut self, text: &str) -> Result<(), String> {
        let invalid =
            || format!("wrote a line to standard output that is not a reply: {}", clipped(text));
        let line: Envelope<'_> = serde_json::from_str(text).map_err(|_| invalid())?;
        self.client_log.clear_error();
        if line.dest == SIM {
            let report = serde_json::from_str(line.body.get());
            return self.on_report(
                report.map_err(|error| format!("sent `sim` an invalid message: {error}"))?,
            );
        }
        if line.dest == handshake::CLIENT {
            return self.handshake.on_reply(line.body.get());
        }
        let (client, number) = client(&line.dest).zip(line.in_reply_to()).ok_or_else(invalid)?;
        let id = RequestId { client, number };
        self.pending_requests.remove(&id);
        self.events.push(HostOutput::Reply(id, Request::from_text(line.body.get())));
        self.reach_if_declared(REPLIED);
        Ok(())
    }

    /// Once the server is ready, starts and initialises the client, and delivers the queued requests.
    pub(super) fn serve_waiting_requests(&mut self, now: Time) -> Result<(), ConfigError> {
        if self.client.is_none() && self.has_requests && self.is_ready() {
            self.client = self.start_client()?;
            self.client.into_iter().for_each(|job| self.guest.exempt_from_pauses(job));
        }
        if self.client.is_some() {
            let messages = self.handshake.next(now);
            self.send_to_client(messages);
        }
        Ok(())
    }

    fn start_client(&mut self) -> Result<Option<JobId>, ConfigError> {
        let Some(client) = &self.plan.client else { return Ok(None) };
        // The installation happens only once, and must not share its entropy with a start in a run.
        let job = if self.is_installing {
            self.guest.spawn(client)
        } else {
            let earlier_starts = self.supervisor().client_starts;
            self.supervisor().client_starts += 1;
            self.guest.spawn_repeatably(client, StartKind::Client { earlier_starts })
        };
        job.map(Some).map_err(|end| not_simulated(&self.plan, &end))
    }

    pub(super) fn send_to_client(&mut self, messages: impl IntoIterator<Item = (String, String)>) {
        for (from, body) in messages {
            self.guest.machine().push_input(&envelope(&from, self.plan.host(), &body));
        }
    }

    /// Creates an error reporting that the client program misbehaved. `what` completes a sentence such as "the client
    /// on n0 ...".
    pub(in crate::linux::node) fn client_error(&self, what: &str) -> ConfigError {
        let what = format!("the client on {} {what}{}", self.plan.host(), self.client_log);
        let fix = "check that the client's libraries are installed, and that it answers `init`, `setup` and every \
                   request with one line on standard output";
        self.plan.error("client", what, fix)
    }
}
