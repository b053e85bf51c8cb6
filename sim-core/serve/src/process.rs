//! Calls a protocol's handlers, and applies their effects. The numbers of rules are those of the engine's contract, in
//! the documentation of [`sim_core`].

use std::convert::Infallible;

use sim_core::chance::KeyedRng;
use sim_core::internal::driver::Driver;
use sim_core::protocol::{Destination, Effect, SyncOutcome};
use sim_core::{Context, Time};
use tokio::time::timeout;
use tracing::trace;

use crate::encoding::{append_record, encode_within};
use crate::host::{Host, Input};
use crate::timers::Timers;
use crate::wire::Header;
use crate::{Error, Servable};

/// How many steps a busy process takes before the network, the disk and the clients get a turn.
const STEPS_PER_TURN: u32 = 64;

pub(crate) struct Process<'a, P: Servable> {
    driver: Driver<P>,
    effects: Effects<'a, P>,
    role: Option<&'static str>,
}

/// What effects act on.
struct Effects<'a, P: Servable> {
    host: &'a Host<P>,
    timers: Timers<P::Timer>,
    delays: KeyedRng,
}

impl<'a, P: Servable> Process<'a, P> {
    pub(crate) const fn new(host: &'a Host<P>, driver: Driver<P>, delays: KeyedRng) -> Self {
        Self { driver, effects: Effects { host, timers: Timers::new(), delays }, role: None }
    }

    pub(crate) async fn run(mut self) -> Result<Infallible, Error> {
        trace!("start");
        self.step(P::on_start).await?;
        loop {
            for _ in 0..STEPS_PER_TURN {
                self.handle_next().await?;
            }
            tokio::task::yield_now().await;
        }
    }

    /// Handles whichever came first, the oldest input or the earliest deadline (rule 7), or else waits for either.
    async fn handle_next(&mut self) -> Result<(), Error> {
        let Host { inbox, clock, .. } = self.effects.host;
        let first = self.effects.timers.first();
        let deadline = first.map_or(Time::MAX, |(_, deadline)| deadline);
        if let Some((_, input)) = inbox.pop_if(|(arrival, _)| *arrival < deadline) {
            return self.handle(input).await;
        }
        match first {
            Some((timer, _)) if deadline <= clock.now() => {
                self.effects.timers.cancel(timer);
                trace!("timer {timer:?}");
                return self.step(|process, cx| process.on_timer(cx, timer)).await;
            }
            Some(_) => _ = timeout(deadline.since(clock.now()).into(), inbox.filled()).await,
            None => inbox.filled().await,
        }
        Ok(())
    }

    async fn handle(&mut self, input: Input<P>) -> Result<(), Error> {
        match input {
            Input::Message(from, message) => {
                trace!("message from {from}: {message:?}");
                self.step(|process, cx| process.on_message(cx, from, message)).await
            }
            Input::Request(id, request) => {
                trace!("request {id}: {request:?}");
                self.step(|process, cx| process.on_request(cx, id, request)).await
            }
            Input::Synced(tag) => {
                let done = SyncOutcome::Synced(tag);
                trace!("disk {done:?}");
                self.step(|process, cx| process.on_disk(cx, done)).await
            }
            Input::Inspect(inspect) => {
                inspect(self.driver.process());
                Ok(())
            }
        }
    }

    /// Calls a handler, and applies its effects in order (rule 2). No other handler runs until this returns (rule 3).
    async fn step(&mut self, handler: impl FnOnce(&mut P, &mut Context<P>)) -> Result<(), Error> {
        let Host { clock, disk, .. } = self.effects.host;
        for effect in self.driver.step(clock.read(), handler) {
            trace!("effect: {effect:?}");
            self.effects.apply(effect).await?;
        }
        if disk.is_backlogged() {
            disk.flush().await;
        }
        let role = self.driver.process().role();
        if self.role.replace(role) != Some(role) {
            tracing::info!("became {role}");
        }
        Ok(())
    }
}

impl<P: Servable> Effects<'_, P> {
    async fn apply(&mut self, effect: Effect<P>) -> Result<(), Error> {
        let host = self.host;
        match effect {
            Effect::Send { to, message } => {
                let body = encode_within("message", &message, host.max_message_size)?;
                match to {
                    Destination::One(node) => host.send([node], &Header::Message, &body)?,
                    Destination::Many(nodes) => host.send(nodes.iter(), &Header::Message, &body)?,
                    Destination::Others => host.send(host.peers(), &Header::Message, &body)?,
                }
            }
            Effect::SetTimer { timer, delay } => {
                let delay = delay.draw(&mut self.delays);
                self.timers.set(timer, host.clock.now().saturating_add(delay));
            }
            Effect::CancelTimer { timer } => self.timers.cancel(timer),
            Effect::Write { record } => {
                host.disk.write(|batch| append_record(&mut batch.records, &record))?;
            }
            Effect::Checkpoint { records } => host.disk.write(|batch| {
                batch.is_checkpoint = true;
                batch.records.clear();
                records.iter().try_for_each(|record| append_record(&mut batch.records, record))
            })?,
            Effect::Sync { tag } => host.disk.sync(tag),
            Effect::Flush => host.disk.flush().await,
            Effect::Reply { request, reply } => {
                let body = encode_within("reply", &reply, host.max_message_size)?;
                host.respond(request, &Header::Reply(request), &body)?;
            }
            Effect::Redirect { request, to } => {
                let is_known = to.is_none_or(|node| node.0 < host.nodes);
                assert!(is_known, "{request} was redirected to {to:?}, which is not a node");
                host.respond(request, &Header::Redirect(request, to), &[])?;
            }
            Effect::Reached { .. } => {}
            Effect::Halt => return Err(Error::Halted),
        }
        Ok(())
    }
}
