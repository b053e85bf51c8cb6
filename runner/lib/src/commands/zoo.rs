//! `sim zoo`: checks that every known bug (flaw) is still detected, and measures how many seeds that takes.

use std::io::Write as _;
use std::path::Path;
use std::sync::atomic::Ordering;
use std::sync::{Mutex, PoisonError};

use sim_run::catalogue::Catalogue;
use sim_run::process::signals;
use sim_search::zoo::{self, FlawSearchOptions, FlawSearchResults, FlawSearcher, ReplySwapResult};
use sim_text::words::{WIDTH, many, wrapped};
use sim_text::{files, outputs};
use sim_view::terminal::{BAD, BufferedStdout, ColorMode, DOUBTFUL, GOOD};

use crate::args::{ZooArgs, threads};
use crate::console::INCONCLUSIVE;

/// How many runs of each protocol deliberately give a client a wrong reply. These runs test whether the checkers detect
/// wrong replies.
const SWAPS: u64 = 200;

pub(crate) fn zoo(catalogue: &Catalogue, args: &ZooArgs, color: ColorMode) -> anyhow::Result<u8> {
    let reads = signals::exit_on_signal(String::from("loading the scenarios"));
    let targets = zoo::targets(catalogue, &args.flaws, &args.scenarios)?;
    let targets = if args.replies { Vec::new() } else { targets };
    let swaps = zoo::swaps(catalogue, &args.flaws, &args.scenarios)?;
    drop(reads);
    let file = args.out.join("zoo.md");
    // Only write `zoo.md` after a full search of all flaws, so that partial results never overwrite the complete table.
    let file = (args.flaws.is_empty() && !args.fast && !args.replies).then_some(file);
    if let Some(file) = &file {
        files::ensure_file_writable(file)?;
    }
    let options = FlawSearchOptions {
        searches: args.searches.unwrap_or(if args.fast { 8 } else { 20 }),
        swarm_searches: if args.fast { 0 } else { 9 },
        most: 10_000,
        swarm_most: 1_000,
        jobs: threads(args.jobs),
        stop: signals::install_handlers(),
        is_quiet: args.quiet,
    };
    let hunt = FlawSearcher::new(&targets, &options);
    let swapped = Mutex::new(Vec::new());
    let swapped = || swapped.lock().unwrap_or_else(PoisonError::into_inner);
    let show = || show(&hunt.results(), &swapped(), &options, file.as_deref(), color);
    let run = || {
        hunt.run();
        let found = zoo::swap(&swaps, SWAPS, &options);
        *swapped() = found;
    };
    signals::run_interruptibly("a search", run, || show().map(|_| true));
    show()
}

/// Prints the results and returns the exit code. If the results are complete, also writes them to a file.
fn show(
    results: &[FlawSearchResults],
    swapped: &[ReplySwapResult],
    options: &FlawSearchOptions<'_>,
    file: Option<&Path>,
    color: ColorMode,
) -> anyhow::Result<u8> {
    let interrupted = options.stop.load(Ordering::Relaxed);
    let mut out = BufferedStdout::new(color);
    if !results.is_empty() {
        out.print(sim_view::zoo::terminal_report(results, options))?;
        writeln!(out)?;
    }
    if !swapped.is_empty() {
        out.print(sim_view::zoo::replies(swapped))?;
        writeln!(out)?;
    }
    let wrong = results.iter().flat_map(FlawSearchResults::wrong);
    let wrong: Vec<String> =
        wrong.chain(swapped.iter().filter_map(ReplySwapResult::wrong)).collect();
    out.print(wrong.iter().flat_map(|text| wrapped(text, WIDTH)))?;
    if let Some(file) = file.filter(|_| !interrupted) {
        outputs::write(file, "zoo", &sim_view::zoo::markdown(results, options))?;
        writeln!(out, "{}", file.display())?;
    }
    let flaws = many(results.len() as u64, "flaw");
    let code = if interrupted {
        let so_far = match results.len() {
            0 => String::from("before the first search finished"),
            _ => format!("these are partial results, covering {flaws}"),
        };
        writeln!(out, "{DOUBTFUL}INTERRUPTED{DOUBTFUL:#}: {so_far}")?;
        signals::exit_code()
    } else if results.is_empty() && swapped.is_empty() {
        writeln!(out, "{DOUBTFUL}INCONCLUSIVE{DOUBTFUL:#}: there is no flaw to search for")?;
        INCONCLUSIVE
    } else if wrong.is_empty() {
        let passed = match results.len() {
            0 if swapped.iter().any(|it| it.excuse.is_some()) => {
                String::from("no kind of reply is left unchecked without a reason")
            }
            0 => String::from("every kind of reply is checked by a property"),
            _ => format!("every search found its flaw ({flaws}), and nothing else failed"),
        };
        writeln!(out, "{GOOD}PASSED{GOOD:#}: {passed}")?;
        0
    } else {
        let said = many(wrong.len() as u64, "problem");
        writeln!(out, "{BAD}FAILED{BAD:#}: {said} with {flaws}")?;
        1
    };
    out.flush()?;
    Ok(code)
}
