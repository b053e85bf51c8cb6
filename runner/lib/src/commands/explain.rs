//! `sim explain`: explains a failing seed.

use std::sync::atomic::Ordering;
use std::sync::{Mutex, PoisonError};

use super::{drawing, failing, threads};
use crate::commands::args::{Explain, Format};
use sim_record::chronicle::Excerpt;
use sim_record::run::catalogue::Catalogue;
use sim_record::run::signals;
use sim_scenario::Source;
use sim_search::explain::{self, ExplainOptions, Explanation};
use sim_search::progress::Spinner;
use sim_text::paths;
use sim_view::explanation;
use sim_view::invocation::Invocation;
use sim_view::page::origin::{self, Origin};
use sim_view::terminal::{Color, Out};

pub(super) fn explain(catalogue: &Catalogue, args: &Explain, color: Color) -> anyhow::Result<u8> {
    let Some(run) = failing::find_run(catalogue, &args.scenario, args.seed)? else {
        return Ok(failing::report_none(&args.scenario, args.seed, "explain", color));
    };
    // The scenario of that run alone: a decision may be added to its schedule.
    let scenario = catalogue.prepare(&Source::new(run.source.path.clone(), run.text.clone()))?;
    let stop = signals::heed();
    let progress = Spinner::new(args.quiet, "initial run");
    let options = ExplainOptions {
        scenario: &*scenario,
        seed: run.seed,
        property: run.property,
        outcome: run.outcome.clone(),
        jobs: threads(args.jobs),
        time: args.budget,
        stop,
        progress: &progress,
    };
    let path = args.scenario.path();
    let (source, excerpt) = (&run.source, &Excerpt::default());
    let origin = Origin { catalogue, path, source, scenario: &*scenario, excerpt };
    // The explanation so far, and the line about its page.
    let known: Mutex<Option<(Explanation, anyhow::Result<Option<String>>)>> = Mutex::default();
    let search = || {
        explain::explain(&options, |explanation, events| {
            let page = args.html.as_ref().zip(events);
            let drawn = page
                .map(|(file, events)| drawing::draw(file, &origin, events, Some(explanation)))
                .transpose();
            *known.lock().unwrap_or_else(PoisonError::into_inner) =
                Some((explanation.clone(), drawn));
        });
    };
    let show = || {
        let known = known.lock().unwrap_or_else(PoisonError::into_inner).take();
        let Some((explanation, drawn)) = known else { return Ok(false) };
        let drawn = drawn?;
        let lines = match args.format {
            Format::Json => vec![serde_json::to_string_pretty(&explanation)?],
            Format::Human => {
                let path = paths::shown(path);
                let invocation = Invocation::of_this_process();
                let about = explanation::About {
                    path: &path,
                    promise: origin::promise(catalogue, &*scenario, run.property),
                    flaw: run.flaw,
                    replay: &invocation.replay(&path, run.seed, &run.source.overrides),
                    drawn: drawn.as_deref(),
                    is_interrupted: stop.load(Ordering::Relaxed),
                };
                let lines = if args.all { explanation::lines } else { explanation::brief::lines };
                lines(&explanation, &about)
            }
        };
        Out::new(color).print(lines)?;
        anyhow::Ok(true)
    };
    signals::patiently(&format!("seed {}", run.seed), search, || {
        progress.over();
        show()
    });
    show()?;
    Ok(if stop.load(Ordering::Relaxed) { signals::exit_code() } else { 0 })
}
