//! Statistics about a run. When a sweep finds no violations, these counts show whether it actually exercised the
//! protocol.

use crate::environment::fault::FaultCategory;

/// Event, message and fault counts for one run, or summed over several runs.
///
/// ```
/// use sim_core::internal::counters::RunCounters;
/// use sim_core::internal::Simulation;
/// # use sim_core::internal::example::asking;
///
/// let mut sweep = RunCounters::default();
/// for seed in 0..3 {
/// #   let mut setup = asking(&[7]);
///     setup.seed = seed;
///     let mut run = Simulation::new(setup);
///     run.run();
///     sweep.add(run.counters());
/// }
/// assert!(sweep.delivered > 0 && sweep.delivered <= sweep.sent);
/// assert_eq!((sweep.lost, sweep.faults.iter().sum()), (0, 0), "nothing went wrong");
/// ```
#[derive(Clone, Default, PartialEq, Eq, Debug)]
pub struct RunCounters {
    /// The number of events that were processed.
    pub events: u64,
    /// The number of calls to the nodes' handlers.
    pub steps: u64,
    /// Messages sent between nodes, counted once per receiver.
    pub sent: u64,
    /// Messages that reached a process.
    pub delivered: u64,
    /// Messages, requests and replies that the network lost.
    pub lost: u64,
    /// Messages, requests and replies that were dropped because of a partition or a severed link.
    pub cut: u64,
    /// Duplicated messages.
    pub duplicated: u64,
    /// Messages, requests and replies that were held back by a link fault or an adversarial scheduler.
    pub held: u64,
    /// Messages and requests whose receiver was down.
    pub to_the_down: u64,
    /// Timers that expired.
    pub timers: u64,
    /// The number of disk syncs and flushes.
    pub syncs: u64,
    /// How many times each event-triggered fault fired, indexed like
    /// [`Plan::triggers`](crate::internal::plan::Plan::triggers). Trailing zeros are omitted.
    pub sprung: Vec<u64>,
    /// The number of faults that occurred in each category, indexed by [`FaultCategory`].
    pub faults: [u64; FaultCategory::ALL.len()],
    /// Steps that were interrupted by a crash.
    pub cut_steps: u64,
    /// The number of messages sent of each kind, indexed by `MessageKindId`.
    pub kinds: Vec<u64>,
    /// How often each coverage point was reached, in the order in which the run first reached them.
    pub reached: Vec<(&'static str, u64)>,
}

impl RunCounters {
    /// Adds the counters of another run.
    pub fn add(&mut self, other: &Self) {
        self.events += other.events;
        self.steps += other.steps;
        self.sent += other.sent;
        self.delivered += other.delivered;
        self.lost += other.lost;
        self.cut += other.cut;
        self.duplicated += other.duplicated;
        self.held += other.held;
        self.to_the_down += other.to_the_down;
        self.timers += other.timers;
        self.syncs += other.syncs;
        self.cut_steps += other.cut_steps;
        self.faults.iter_mut().zip(other.faults).for_each(|(sum, count)| *sum += count);
        for (kind, &count) in (0..).zip(&other.kinds) {
            self.kind(kind, count);
        }
        for (trigger, &count) in other.sprung.iter().enumerate() {
            self.add_firings(trigger, count);
        }
        for &(point, count) in &other.reached {
            self.add_reached(point, count);
        }
    }

    pub(crate) fn clear(&mut self) {
        let (mut kinds, mut reached) =
            (std::mem::take(&mut self.kinds), std::mem::take(&mut self.reached));
        let mut sprung = std::mem::take(&mut self.sprung);
        kinds.clear();
        reached.clear();
        sprung.clear();
        *self = Self { kinds, reached, sprung, ..Self::default() };
    }

    pub(crate) fn fault(&mut self, category: FaultCategory) {
        self.faults[category as usize] += 1;
    }

    pub(crate) fn sprung(&mut self, trigger: usize) {
        self.add_firings(trigger, 1);
    }

    fn add_firings(&mut self, trigger: usize, times: u64) {
        if self.sprung.len() <= trigger {
            self.sprung.resize(trigger + 1, 0);
        }
        self.sprung[trigger] += times;
    }

    #[inline]
    pub(crate) fn kind(&mut self, kind: u8, receivers: u64) {
        match self.kinds.get_mut(usize::from(kind)) {
            Some(count) => *count = count.wrapping_add(receivers),
            None => self.first_of_kind(kind, receivers),
        }
    }

    #[cold]
    fn first_of_kind(&mut self, kind: u8, receivers: u64) {
        self.kinds.resize(usize::from(kind) + 1, 0);
        self.kinds[usize::from(kind)] = receivers;
    }

    pub(crate) fn reached(&mut self, point: &'static str) {
        // Coverage point names are string literals, so a cheap pointer comparison usually finds the entry.
        match self.reached.iter_mut().find(|(name, _)| std::ptr::eq(*name, point)) {
            Some((_, count)) => *count += 1,
            None => self.add_reached(point, 1),
        }
    }

    fn add_reached(&mut self, point: &'static str, times: u64) {
        match self.reached.iter_mut().find(|(name, _)| *name == point) {
            Some((_, count)) => *count += times,
            None => self.reached.push((point, times)),
        }
    }
}
