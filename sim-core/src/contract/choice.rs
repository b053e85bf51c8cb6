//! Generates and records the random choices of a process.

use std::fmt;

use crate::contract::decide::SharedDecider;
use crate::values::chance::Probability;
use crate::values::id::MachineId;
use crate::values::rng::{KeyedRng, RngKey};
use crate::values::time::Duration;

/// A random choice made by a handler.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Choice {
    /// The number of alternatives.
    pub of: u64,
    /// The zero-based index of the chosen alternative.
    pub picked: u64,
}

/// The stream of random numbers for a process's choices. Each value depends only on the seed, the machine, the
/// machine's restart count and the position in the stream. Between steps, the stream is kept in the machine's state.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ChoiceStream {
    key: RngKey,
    ordinal: u64,
}

/// Generates and records the random choices of the handler that is currently running.
#[derive(Clone, Debug)]
pub(crate) struct ChoiceGenerator {
    stream: ChoiceStream,
    source: ChoiceSource,
    made: Vec<Choice>,
}

/// Where the results of a handler's random choices come from.
#[derive(Clone)]
enum ChoiceSource {
    /// Choices are random.
    Drawn,
    /// Choices are random, but the run's `DecisionHook` may override them, for example to replay a schedule.
    Decided { machine: MachineId, decider: SharedDecider },
    /// Choices are taken from `picks` in order. Once the list is exhausted, every choice returns zero.
    Scripted { picks: Vec<u64>, next: usize },
}

impl ChoiceStream {
    pub(crate) const fn new(key: RngKey) -> Self {
        Self { key, ordinal: 0 }
    }

    /// Switches to a new key, keeping the current position in the stream.
    pub(crate) const fn draw_from(&mut self, key: RngKey) {
        self.key = key;
    }

    #[inline]
    fn next(&mut self) -> KeyedRng {
        self.ordinal += 1;
        self.key.about(self.ordinal).draw()
    }
}

impl ChoiceGenerator {
    pub(crate) const fn drawn() -> Self {
        Self {
            stream: ChoiceStream::new(RngKey::new(0)),
            source: ChoiceSource::Drawn,
            made: Vec::new(),
        }
    }

    /// Makes subsequent choices return the values in `picks` instead of random values.
    pub(crate) fn script(&mut self, picks: Vec<u64>) {
        self.source = ChoiceSource::Scripted { picks, next: 0 };
    }

    /// Uses `stream` for all subsequent choices.
    #[inline]
    pub(crate) const fn draw_from(&mut self, stream: ChoiceStream) {
        self.stream = stream;
    }

    /// Returns the stream at its current position.
    #[inline]
    pub(crate) const fn stream(&self) -> ChoiceStream {
        self.stream
    }

    /// Sets or clears the `DecisionHook` that may override subsequent choices. `machine` tells the decider which
    /// machine is making the choices.
    #[inline]
    pub(crate) fn decided_by(&mut self, decider: Option<&SharedDecider>, machine: MachineId) {
        match decider {
            None => self.source = ChoiceSource::Drawn,
            Some(decider) => {
                self.source =
                    ChoiceSource::Decided { machine, decider: SharedDecider::clone(decider) };
            }
        }
    }

    pub(crate) fn made(&self) -> &[Choice] {
        &self.made
    }

    pub(crate) fn forget(&mut self) {
        self.made.clear();
    }

    #[inline(always)]
    pub(crate) fn below(&mut self, of: u64) -> u64 {
        let picked = match self.source {
            ChoiceSource::Drawn => self.stream.next().below(of),
            _ => self.decided_below(of),
        };
        self.made.push(Choice { of, picked });
        picked
    }

    #[cold]
    fn decided_below(&mut self, of: u64) -> u64 {
        match &mut self.source {
            ChoiceSource::Drawn => self.stream.next().below(of),
            ChoiceSource::Decided { machine, decider } => {
                let drawn = self.stream.next().below(of);
                decide(decider, *machine, of, drawn)
            }
            ChoiceSource::Scripted { picks, next } => {
                let picked = picks.get(*next).copied().unwrap_or(0);
                *next += 1;
                assert!(
                    picked < of,
                    "the script picks alternative {picked}, but there are only {of}"
                );
                picked
            }
        }
    }

    /// Returns `true` with the given probability. An exhaustive search ignores the probability and tries both outcomes.
    pub(crate) fn chance(&mut self, chance: Probability) -> bool {
        let happens = match &mut self.source {
            ChoiceSource::Drawn => self.stream.next().chance(chance),
            ChoiceSource::Decided { machine, decider } => {
                let drawn = self.stream.next().chance(chance);
                decide(decider, *machine, 2, u64::from(drawn)) == 1
            }
            ChoiceSource::Scripted { .. } => return self.below(2) == 1,
        };
        self.made.push(Choice { of: 2, picked: u64::from(happens) });
        happens
    }

    /// Decides whether a `buggify` site takes its unusual code path, which happens with probability 1/4. `about` must
    /// uniquely identify this call within the process. An exhaustive search tries both outcomes.
    pub(crate) fn buggify(&mut self, about: u64) -> bool {
        let drawn = self.stream.key.about(about).draw().below(4) == 0;
        let fires = match &mut self.source {
            ChoiceSource::Drawn => drawn,
            ChoiceSource::Decided { machine, decider } => {
                decide(decider, *machine, 2, u64::from(drawn)) == 1
            }
            ChoiceSource::Scripted { .. } => return self.below(2) == 1,
        };
        self.made.push(Choice { of: 2, picked: u64::from(fires) });
        fires
    }

    /// Gives the run's `DecisionHook` a chance to override `drawn`, a duration that the process chose at random. The
    /// decider sees it as the duration of a timer named `timer`.
    pub(crate) fn duration(&self, timer: &str, drawn: Duration) -> Duration {
        let ChoiceSource::Decided { machine, decider } = &self.source else { return drawn };
        decider.borrow_mut().timer(*machine, &format_args!("{timer}"), drawn)
    }

    pub(crate) fn entropy(&mut self) -> u64 {
        match &mut self.source {
            ChoiceSource::Drawn => self.stream.next().word(),
            ChoiceSource::Decided { machine, decider } => {
                let drawn = self.stream.next().word();
                decider.borrow_mut().entropy(*machine, drawn)
            }
            // An exhaustive search cannot enumerate all possible seeds. Record a choice with `u64::MAX` alternatives,
            // so that the search can detect the problem and report it.
            ChoiceSource::Scripted { .. } => self.below(u64::MAX),
        }
    }
}

/// Lets `decider` override the random choice `drawn`. The override is ignored unless it is less than `of`.
fn decide(decider: &SharedDecider, machine: MachineId, of: u64, drawn: u64) -> u64 {
    let decided = decider.borrow_mut().choice(machine, of, drawn);
    if decided < of { decided } else { drawn }
}

impl fmt::Debug for ChoiceSource {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Drawn => "drawn",
            Self::Decided { .. } => "decided",
            Self::Scripted { .. } => "scripted",
        })
    }
}
