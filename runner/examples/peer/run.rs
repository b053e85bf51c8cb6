//! Parses the benchmark's command line, builds the scenario for the chosen workload, and measures how fast it runs.

use std::process::ExitCode;
use std::time::{Duration, Instant};

use cpu_time::ProcessTime;
use sim_runner::Catalogue;
use sim_runner::internal::RunReport;
use sim_runner::internal::ScenarioSource;

use crate::subject::NodeCounters;

#[expect(clippy::print_stdout, clippy::print_stderr, reason = "printing one line is its purpose")]
pub(crate) fn main(catalogue: &Catalogue) -> ExitCode {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let number = |position: usize, default: u64| match arguments.get(position) {
        None => Some(default),
        Some(text) => text.parse().ok(),
    };
    let workload = arguments.first().and_then(|name| Workload::named(name));
    let (Some(workload), Some(n @ 1..), Some(seed)) = (workload, number(1, 1_000), number(2, 1))
    else {
        eprintln!("usage: peer w1|w2|w3|w4|w5 [N] [SEED]");
        return ExitCode::from(2);
    };
    #[expect(clippy::disallowed_methods, reason = "a benchmark measures real time")]
    let (wall, cpu) = (Instant::now(), ProcessTime::now());
    let counts = workload.run(catalogue, n, seed);
    println!("{}", json_line(workload, n, seed, &counts, wall.elapsed(), cpu.elapsed()));
    ExitCode::SUCCESS
}

/// A benchmark workload. Each variant describes how it uses the size argument `N`.
#[derive(Clone, Copy)]
enum Workload {
    /// Two nodes send a message back and forth until `N` messages have been sent.
    W1,
    /// Each of a hundred nodes sends to ten others every 10 ms, for about `N` messages in all.
    W2,
    /// A leader sends heartbeats to four followers for `N` simulated seconds.
    W3,
    /// `N` one-second simulations of W3, each with its own seed.
    W4,
    /// Each of `N` nodes sends to ten others every 10 ms, about two million messages in all.
    W5,
}

/// Event counts and simulated time, summed over all runs.
#[derive(Default)]
struct BenchmarkTotals {
    delivered: u64,
    fired: u64,
    simulated_ns: u64,
    seen: NodeCounters,
}

impl Workload {
    fn named(name: &str) -> Option<Self> {
        match name {
            "w1" => Some(Self::W1),
            "w2" => Some(Self::W2),
            "w3" => Some(Self::W3),
            "w4" => Some(Self::W4),
            "w5" => Some(Self::W5),
            _ => None,
        }
    }

    const fn name(self) -> &'static str {
        match self {
            Self::W1 => "w1",
            Self::W2 => "w2",
            Self::W3 => "w3",
            Self::W4 => "w4",
            Self::W5 => "w5",
        }
    }

    fn scenario(self, n: u64) -> String {
        match self {
            // The duration is only an upper bound. All `n` messages are delivered long before it is reached.
            Self::W1 => scenario("ping_pong", 2, n, "1ms..10ms", &format!("{}ms", n * 10)),
            // The nodes send one message every 10 µs on average. Run long enough to send `n` messages, plus another 30
            // ms.
            Self::W2 => scenario("storm", 100, n, "1ms..50ms", &format!("{}us", n * 10 + 30_000)),
            Self::W3 => scenario("heartbeat", 5, n, "1ms..10ms", &format!("{n}s")),
            Self::W4 => scenario("heartbeat", 5, n, "1ms..10ms", "1s"),
            Self::W5 => {
                let length = 2_000_000 / n + 60;
                scenario("storm", n, n, "1ms..50ms", &format!("{length}ms"))
            }
        }
    }

    /// Runs the workload as a sweep does: the scenario is parsed once, and one worker reuses its buffers for all seeds.
    fn run(self, catalogue: &Catalogue, n: u64, seed: u64) -> BenchmarkTotals {
        let source = ScenarioSource::new("peer.yaml", self.scenario(n));
        let prepared = match catalogue.prepare(&source) {
            Ok(prepared) => prepared,
            Err(errors) => panic!("{errors}"),
        };
        let runs = if matches!(self, Self::W4) { n } else { 1 };
        let mut worker = prepared.worker();
        let mut counts = BenchmarkTotals::default();
        for run in 0..runs {
            counts.add(&worker.run(seed.wrapping_add(run)));
        }
        drop(worker);
        counts.seen = NodeCounters::take();
        if matches!(self, Self::W1) {
            counts.simulated_ns = counts.seen.last.as_nanos();
        }
        counts
    }
}

impl BenchmarkTotals {
    fn add(&mut self, report: &RunReport) {
        assert!(report.has_passed(), "{report:?}");
        self.delivered += report.counters.delivered;
        self.fired += report.counters.timers;
        self.simulated_ns += report.ended.as_nanos();
    }
}

fn scenario(protocol: &str, nodes: u64, messages: u64, latency: &str, length: &str) -> String {
    format!(
        "{{ protocol: {protocol}, nodes: {nodes}, config: {{ messages: {messages} }}, \
         network: {{ latency: {latency} }}, run: {{ for: {length}, seeds: 0..1 }}, \
         limits: {{ events: {} }}, expect: {{ always: [no_panic, no_runaway] }} }}",
        u64::MAX,
    )
}

#[expect(clippy::float_arithmetic, reason = "the speed is not part of a run")]
fn json_line(
    workload: Workload,
    n: u64,
    seed: u64,
    counts: &BenchmarkTotals,
    wall: Duration,
    cpu: Duration,
) -> String {
    let (name, delivered, fired) = (workload.name(), counts.delivered, counts.fired);
    let (resets, simulated) = (counts.seen.resets, counts.simulated_ns as f64 / 1e9);
    let (wall, cpu) = (wall.as_secs_f64(), cpu.as_secs_f64());
    let rate = delivered as f64 / cpu;
    format!(
        "{{\"peer\":\"ours\",\"work\":\"{name}\",\"n\":{n},\"seed\":{seed},\"delivered\":{delivered},\
         \"fired\":{fired},\"resets\":{resets},\"sim_s\":{simulated:.3},\"wall_s\":{wall:.6},\
         \"cpu_s\":{cpu:.6},\"msgs_per_s\":{rate:.0}}}"
    )
}
