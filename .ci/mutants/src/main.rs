//! Measures the mutation score of the protocols. See this crate's README.md for usage.

mod build;
mod changes;
mod correct;
mod draw;
mod rewrite;
mod score;
mod sweep;
mod trials;

use std::collections::BTreeSet;
use std::fs;
use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use build::at;
use rewrite::Mutant;
use sweep::SimBinary;
use trials::{MutantVerdict, TrialSuite};

const USAGE: &str = "\
usage, from the root of the repository: sim-mutants --salt TEXT [OPTION VALUE]...
  --salt TEXT      selects the sample of mutants, for example a commit hash
  --count N        the number of mutants (1000)
  --only TEXT      keeps only the mutants with these name prefixes: `raft/election.rs,paxos/`
  --survivors FILE reruns the survivors in an earlier verdicts.tsv instead of sampling
  --events N       the event budget for each scenario; swarms get 20 times as many (25000)";
const WORK: &str = "target/mutants";
const LISTS: [&str; 2] = [".ci/mutants/equivalent.txt", ".ci/mutants/harmless.txt"];

struct Options {
    salt: Option<String>,
    count: usize,
    only: String,
    survivors: Option<PathBuf>,
    events: u64,
}

fn main() -> ExitCode {
    match options(std::env::args().skip(1)).and_then(|options| run(&options)) {
        Ok(code) => code,
        Err(error) => {
            eprintln!("error: {error}");
            ExitCode::from(2)
        }
    }
}

fn options(mut words: impl Iterator<Item = String>) -> Result<Options, String> {
    let mut options =
        Options { salt: None, count: 1_000, only: String::new(), survivors: None, events: 25_000 };
    while let Some(option) = words.next() {
        let value = words.next().ok_or_else(|| format!("{option} has no value\n{USAGE}"))?;
        let number = || {
            let number = value.parse::<u32>().ok().filter(|number| *number > 0);
            number.ok_or_else(|| format!("{option} {value}: expected a positive integer"))
        };
        match option.as_str() {
            "--salt" => options.salt = Some(value),
            "--count" => options.count = number()? as usize,
            "--only" => options.only = value,
            "--survivors" => options.survivors = Some(value.into()),
            "--events" => options.events = number()?.into(),
            _ => return Err(format!("there is no option {option}\n{USAGE}")),
        }
    }
    if options.salt.is_some() == options.survivors.is_some() {
        return Err(format!("give either --salt or --survivors\n{USAGE}"));
    }
    Ok(options)
}

fn run(options: &Options) -> Result<ExitCode, String> {
    let work = Path::new(WORK);
    let mutants = build::copy(&work.join("copy"))?;
    let [equivalent, harmless] = LISTS.map(Path::new).map(|list| {
        score::parse_survivors(&fs::read_to_string(list).map_err(at(list))?, &mutants)
            .map_err(at(list))
    });
    let (equivalent, harmless) = (equivalent?, harmless?);
    let chosen = chosen(options, &mutants)?;
    eprintln!("{} of {} mutants", chosen.len(), mutants.len());
    let sim = SimBinary { program: build::build(&work.join("copy"))?, out: work.join("results") };

    // Write each verdict immediately, so that an interrupted run keeps its results.
    let path = work.join("verdicts.tsv");
    let mut file = fs::File::create(&path).map_err(at(&path))?;
    let mut verdicts: Vec<(Mutant, MutantVerdict)> = Vec::new();
    for mutants in chosen.chunk_by(|a, b| a.protocol == b.protocol) {
        let mut trials = TrialSuite::of(&mutants[0].protocol, &sim, options.events)?;
        eprintln!("{}: {} mutants, {} seeds", mutants[0].protocol, mutants.len(), trials.seeds());
        for mutant in mutants {
            let verdict = trials.test_mutant(mutant)?;
            let (kind, how) = verdict.kind_and_details();
            writeln!(
                file,
                "{kind}\t{}\t{}\t{}\t{how}",
                mutant.name(),
                mutant.line,
                mutant.switch()
            )
            .map_err(at(&path))?;
            verdicts.push((mutant.clone(), verdict));
        }
    }
    print!("{}", score::report(&verdicts, &equivalent, &harmless));
    let mut code = ExitCode::SUCCESS;
    for (mutant, verdict) in &verdicts {
        if verdict.is_detected() && equivalent.contains(&mutant.name()) {
            println!(
                "FAILED: {} is listed as equivalent, and fails {}",
                mutant.name(),
                verdict.kind_and_details().1
            );
            code = ExitCode::FAILURE;
        }
    }
    Ok(code)
}

/// Returns the mutants to run, in source order.
fn chosen(options: &Options, mutants: &[Mutant]) -> Result<Vec<Mutant>, String> {
    let mut chosen = match &options.survivors {
        None => draw::draw(mutants, options.salt.as_deref().unwrap_or(""), options.count),
        Some(path) => {
            let verdicts = fs::read_to_string(path).map_err(at(path))?;
            let names: BTreeSet<&str> = verdicts
                .lines()
                .filter_map(|line| line.strip_prefix("survived\t")?.split('\t').next())
                .collect();
            mutants.iter().filter(|mutant| names.contains(&*mutant.name())).cloned().collect()
        }
    };
    chosen.retain(|mutant| options.only.split(',').any(|start| mutant.name().starts_with(start)));
    if chosen.is_empty() {
        return Err("these options choose no mutant".to_owned());
    }
    chosen.sort_by_key(|mutant| (mutant.protocol.clone(), mutant.number));
    Ok(chosen)
}
