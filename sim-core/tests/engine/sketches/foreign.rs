//! Tests that a state machine from a third-party library can be wrapped as a protocol. The state machine implements
//! neither `Clone` nor `Hash`, needs a random number generator, and uses its own callback trait.

use rand_chacha::rand_core::Rng;
use sim_core::client::NoClient;
use sim_core::internal::{Simulation, SimulationSetup};
use sim_core::protocol::{Cluster, Never};
use sim_core::{Context, MachineId, NodeId, Protocol};

use crate::common::*;

/// A stand-in for an unmodified third-party gossip library.
mod library {
    use super::Rng;

    /// A gossip node from a library that knows nothing of the simulator.
    pub(crate) struct Gossiper {
        rumours: Vec<Box<str>>,
        on_news: Box<dyn FnMut(&str)>,
    }

    pub(crate) trait Outbox {
        fn post(&mut self, to: usize, wire: &[u8]);
        fn wake_in_millis(&mut self, millis: u64);
    }

    impl Gossiper {
        pub(crate) fn new(on_news: Box<dyn FnMut(&str)>) -> Self {
            Self { rumours: Vec::new(), on_news }
        }

        pub(crate) fn hear(&mut self, wire: &[u8]) {
            let rumour = std::str::from_utf8(wire).unwrap();
            if !self.rumours.iter().any(|known| **known == *rumour) {
                (self.on_news)(rumour);
                self.rumours.push(rumour.into());
            }
        }

        pub(crate) fn tick(&mut self, peers: usize, rng: &mut impl Rng, out: &mut impl Outbox) {
            let lucky = rng.next_u64() as usize % peers;
            self.rumours.iter().for_each(|rumour| out.post(lucky, rumour.as_bytes()));
            out.wake_in_millis(5);
        }
    }
}

/// Runs the library's gossiper as a protocol.
struct GossiperAdapter(library::Gossiper);

impl std::fmt::Debug for GossiperAdapter {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("a spreader")
    }
}

struct Outbox<'a>(&'a mut Context<GossiperAdapter>);

impl library::Outbox for Outbox<'_> {
    fn post(&mut self, to: usize, wire: &[u8]) {
        let peer = self.0.peers().get(to);
        self.0.send(peer, wire.to_vec());
    }
    fn wake_in_millis(&mut self, millis: u64) {
        self.0.set_timer((), ms(millis));
    }
}

impl Protocol for GossiperAdapter {
    type Config = ();
    type Message = Vec<u8>;
    type Timer = ();
    type Request = Never;
    type Reply = Never;
    type Record = Never;

    fn new(_: NodeId, _: &Cluster<()>) -> Self {
        Self(library::Gossiper::new(Box::new(|_| HEARD.set(HEARD.get() + 1))))
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        if cx.me() == NodeId(0) {
            self.0.hear(b"the king is dead");
        }
        self.on_timer(cx, ());
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, (): ()) {
        let mut rng = cx.entropy();
        self.0.tick(cx.peers().len(), &mut rng, &mut Outbox(cx));
    }

    fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, wire: Vec<u8>) {
        self.0.hear(&wire);
    }
}

thread_local! {
    static HEARD: std::cell::Cell<u32> = const { std::cell::Cell::new(0) };
}

#[test]
fn a_foreign_state_machine_runs_and_is_reproducible() {
    let run = |seed| {
        HEARD.set(0);
        let setup = SimulationSetup::new(seed, plan(6, ms(1), 200), Cluster::new(vec![(); 6]));
        let mut run = Simulation::<GossiperAdapter, NoClient>::new(setup);
        run.run();
        assert_eq!(run.violation(), None);
        assert!(run.process(MachineId(5)).is_some());
        (HEARD.get(), run.fingerprint())
    };
    assert_eq!(run(1).0, 6, "each node received it, once");
    assert_eq!(run(1), run(1));
    assert_ne!(run(1).1, run(2).1, "the receivers are drawn from the seed");
}
