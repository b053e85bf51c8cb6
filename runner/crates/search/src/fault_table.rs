//! Expands `faults: each`. Two rehearsals without faults measure when the system is serving, and what each node does during a request.
//! Each row that kills a program during its restart has a further one.

use std::ops::{ControlFlow, Range};

use sim_core::Time;
use sim_run::catalogue::Catalogue;
use sim_run::process::watch;
use sim_run::scenario::RunnableScenario;
use sim_scenario::each::{EachFault, FaultTable, Restart, RowTemplate};
use sim_scenario::{ScenarioErrors, ScenarioSource};

/// The number of seeds whose start-up is measured. A slower start in another seed shows as an outage.
const MEASURED_SEEDS: usize = 20;

/// A valid scenario with `faults: each`, which has not run yet.
pub struct TablePlan {
    template: RowTemplate,
    /// The scenario that measures the start-up, and when that must be over.
    startup: (RunnableScenario, Time),
}

impl TablePlan {
    /// Returns `None` if the scenario does not have `faults: each`.
    ///
    /// # Errors
    /// Returns all errors in the scenario.
    pub fn of(
        catalogue: &Catalogue,
        source: &ScenarioSource,
    ) -> Result<Option<Self>, ScenarioErrors> {
        let Some(each) = EachFault::of(source)? else { return Ok(None) };
        let base = catalogue.prepare_parsed(&each.base())?;
        let template = RowTemplate::new(&each, base.compiled(), &base.metadata)?;
        let (text, limit) = template.startup_scenario();
        Ok(Some(Self { startup: (prepare(catalogue, source, text)?, limit), template }))
    }

    /// A scenario that has the default seeds of a row.
    #[must_use]
    pub fn sample(&self) -> &RunnableScenario {
        &self.startup.0
    }

    /// Runs the rehearsals, and returns the rows, which have these `seeds` or else their own. `on_progress` is called as they run. If it breaks, the table has only the
    /// row without a fault, and so cannot pass.
    ///
    /// # Errors
    /// Fails if the table would be too large, or its runs too long.
    pub fn expand(
        &self,
        catalogue: &Catalogue,
        source: &ScenarioSource,
        seeds: Option<Range<u64>>,
        on_progress: impl Fn() -> ControlFlow<()> + Clone + 'static,
    ) -> Result<FaultTable, ScenarioErrors> {
        let rehearse = |scenario: &RunnableScenario, seed, period| {
            let on_progress = on_progress.clone();
            let run = || scenario.rehearse(seed, period);
            watch::watched_adaptively(move |_| on_progress(), run).unwrap_or_default()
        };
        let (scenario, limit) = &self.startup;
        let (mut template, seeds) =
            (self.template.with_seeds(seeds.clone()), seeds.unwrap_or_else(|| scenario.seeds()));
        let measured = seeds.clone().take(MEASURED_SEEDS).filter(|_| self.template.has_clients());
        let times = measured.map(|seed| rehearse(scenario, seed, Time::ZERO..*limit).serving);
        let serving = times.max().unwrap_or(Time::ZERO);

        let (text, period) = self.template.first_row(serving);
        let first_row = prepare(catalogue, source, text)?;
        let mut rehearsal = rehearse(&first_row, seeds.start, period.clone());
        if let Some(length) = rehearsal.smoke_length {
            template = template.with_smoke_test(length);
            let (text, longer) = template.first_row(serving);
            if longer != period {
                rehearsal = rehearse(&prepare(catalogue, source, text)?, seeds.start, longer);
            }
        }
        // If all the work is over by then, the faults have to begin with the first request.
        if rehearsal.only_has_replies() && !first_row.metadata.runs_programs {
            let whole = rehearse(&first_row, seeds.start, Time::ZERO..period.end);
            if !whole.only_has_replies() {
                rehearsal = whole.of_single_decision();
            }
        }
        template.table(serving, &rehearsal, |Restart { scenario, node, period }| {
            let (row, on_progress) = (prepare(catalogue, source, scenario)?, on_progress.clone());
            let run = || row.rehearse_restart(seeds.start, node, &period);
            Ok(watch::watched_adaptively(move |_| on_progress(), run).unwrap_or_default())
        })
    }
}

fn prepare(
    catalogue: &Catalogue,
    source: &ScenarioSource,
    text: String,
) -> Result<RunnableScenario, ScenarioErrors> {
    catalogue.prepare(&ScenarioSource::new(&source.path, text))
}
