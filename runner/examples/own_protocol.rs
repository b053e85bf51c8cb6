//! An example that defines a custom protocol in a single file, and makes it available to all of `sim`'s commands.
//!
//! ```text
//! cargo run --release --example own_protocol -- run scenarios/my_ring.yaml
//! ```
//!
//! A token is passed around a ring of nodes, and only its holder may work. The smallest scenario is:
//!
//! ```yaml
//! protocol: token_ring
//! nodes: [A, B, C]
//! run: { for: 10s, seeds: 0..100 }
//! expect: { always: [one_holder] }
//! ```

use std::process::ExitCode;
use std::sync::atomic::{AtomicU64, Ordering};

use serde::Deserialize;
use sim_core::check::{Invariant, Step};
use sim_core::client::NoClient;
use sim_core::protocol::{Cluster, Never};
use sim_core::subject::{self, CheckerFactory, CoveragePoint, Flaws, Named, Property, Subject};
use sim_core::{Context, Duration, NodeId, Protocol};
use sim_runner::Catalogue;

fn main() -> ExitCode {
    sim_runner::main(Catalogue::standard().with::<TokenRingSubject>())
}

/// The state of a node.
#[derive(Debug)]
struct Node {
    next: NodeId,
    has_token: bool,
    passed: u64,
    config: Config,
}

/// The settings under `config:` in a scenario.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, default)]
struct Config {
    /// How long a node keeps the token.
    work: Duration,
    /// The deliberate bug to switch on, if any.
    flaw: Option<Flaw>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
enum Flaw {
    /// A node keeps a copy of the token when it passes it on for the twentieth time.
    #[breaks(one_holder)]
    #[flaw(trigger = "went_round", scenario = "my_ring")]
    KeepsACopy,
    /// A node panics when it has passed the token on ten times.
    #[breaks(no_panic)]
    #[flaw(trigger = "went_round", scenario = "my_ring")]
    CountsToTen,
    /// A node's working time depends on something other than the seed.
    /// `sim run --verify-determinism` detects this.
    #[breaks(determinism)]
    #[flaw(trigger = "went_round", scenario = "my_ring")]
    LooksOutside,
}

impl Default for Config {
    fn default() -> Self {
        Self { work: Duration::from_millis(10), flaw: None }
    }
}

#[derive(Clone, Hash, Debug, Named)]
struct Token;

/// The timer that fires when a node has finished its work and should pass the token on.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
struct WorkDone;

impl Protocol for Node {
    type Config = Config;
    type Message = Token;
    type Timer = WorkDone;
    type Request = Never;
    type Reply = Never;
    type Record = Never;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let next = NodeId((me.0 + 1) % cluster.size());
        Self { next, has_token: false, passed: 0, config: cluster.config(me).clone() }
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        if cx.me() == NodeId(0) {
            self.take(cx);
        }
    }

    fn on_message(&mut self, cx: &mut Context<Self>, _: NodeId, Token: Token) {
        if cx.me() == NodeId(0) {
            cx.reached("went_round");
        }
        self.take(cx);
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, WorkDone: WorkDone) {
        self.has_token = self.config.flaw == Some(Flaw::KeepsACopy) && self.passed == 20;
        self.passed += 1;
        assert!(self.config.flaw != Some(Flaw::CountsToTen) || self.passed <= 10, "ten is enough");
        cx.send(self.next, Token);
    }

    fn role(&self) -> &'static str {
        if self.has_token { "holder" } else { "node" }
    }
}

impl Node {
    fn take(&mut self, cx: &mut Context<Self>) {
        self.has_token = true;
        let mut work = self.config.work;
        if self.config.flaw == Some(Flaw::LooksOutside) {
            // This is deliberately nondeterministic, which a real protocol must never be. The duration depends on a
            // global counter, so it differs between two runs with the same seed.
            work = work + Duration::from_micros(CALLS.fetch_add(1, Ordering::Relaxed));
        }
        cx.set_timer(WorkDone, work);
    }
}

static CALLS: AtomicU64 = AtomicU64::new(0);

/// Checks that at most one node holds the token, by tracking the current holder.
#[derive(Clone, Default, Hash)]
struct MutualExclusion {
    holder: Option<NodeId>,
}

impl Invariant<Node> for MutualExclusion {
    fn observe(&mut self, step: &Step<'_, Node>) -> Result<(), String> {
        let Some(state) = step.state else { return Ok(()) };
        match (state.has_token, self.holder) {
            (true, Some(other)) if other != step.node => {
                Err(format!("{} and {other} both have the token", step.node))
            }
            (true, _) => {
                self.holder = Some(step.node);
                Ok(())
            }
            (false, Some(holder)) if holder == step.node => {
                self.holder = None;
                Ok(())
            }
            (false, _) => Ok(()),
        }
    }
}

/// Describes the protocol to `sim`, including every name that a scenario can use.
struct TokenRingSubject;

impl Subject for TokenRingSubject {
    type Protocol = Node;
    type Client = NoClient;

    const NAME: &'static str = "token_ring";
    const GUARANTEE: &'static str = "one holder at a time, and every node gets its turn";
    const MESSAGES: &'static [&'static str] = Token::NAMES;
    const ROLES: &'static [&'static str] = &["node", "holder"];
    const POINTS: &'static [CoveragePoint] =
        &[CoveragePoint { name: "went_round", about: "the token returned to the first node" }];
    const PROPERTIES: &'static [Property<Self>] = &[Property {
        name: "one_holder",
        about: "at most one node has the token",
        check: CheckerFactory::Invariant(|_| Box::<MutualExclusion>::default()),
    }];
    const FLAWS: &'static [subject::Flaw] = Flaw::TABLE;
}
