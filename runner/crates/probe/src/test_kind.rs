//! The kinds of test commands, which follow Antithesis's naming convention.

/// When a test command runs.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum TestKind {
    /// Before all other commands.
    First,
    /// A driver that can overlap with others of its kind.
    Parallel,
    /// A driver that overlaps with no other driver.
    Serial,
    /// The only driver of its run.
    Singleton,
    /// Alongside any driver.
    Anytime,
    /// In the ending, even if drivers had to be killed.
    Eventually,
    /// In the ending, after the drivers have finished.
    Finally,
    /// Once, as soon as the start-up is over. This is `config.test`, which needs no prefix.
    Plain,
    /// Repeatedly, as a request. It may fail during faults, but must pass before and after them.
    Smoke,
}

impl TestKind {
    /// How the name of each kind of command begins.
    pub const PREFIXES: [(&str, Self); 7] = [
        ("first_", Self::First),
        ("parallel_driver_", Self::Parallel),
        ("serial_driver_", Self::Serial),
        ("singleton_driver_", Self::Singleton),
        ("anytime_", Self::Anytime),
        ("eventually_", Self::Eventually),
        ("finally_", Self::Finally),
    ];

    /// Returns the kind of the command with this name, which does not include its template.
    #[must_use]
    pub fn of(name: &str) -> Option<Self> {
        Self::PREFIXES.iter().find(|(prefix, _)| name.starts_with(prefix)).map(|(_, kind)| *kind)
    }

    /// Like [`of`](Self::of), for a command that a scenario lists. Antithesis's templates have no smoke tests.
    #[must_use]
    pub fn of_listed(name: &str) -> Option<Self> {
        if name == "smoke" || name.starts_with("smoke_") {
            Some(Self::Smoke)
        } else {
            Self::of(name)
        }
    }

    /// Whether such a command is part of the workload.
    #[must_use]
    pub const fn is_driver(self) -> bool {
        matches!(self, Self::Parallel | Self::Serial | Self::Singleton)
    }

    /// Whether such a command runs last.
    #[must_use]
    pub const fn is_final(self) -> bool {
        matches!(self, Self::Eventually | Self::Finally)
    }

    /// Whether the schedule starts such a command while there are faults.
    #[must_use]
    pub const fn is_timed(self) -> bool {
        self.is_driver() || matches!(self, Self::Anytime)
    }
}
