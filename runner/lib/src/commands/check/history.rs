//! Reads one history, and finds the verdict within the time and the memory that are allowed.

use std::path::Path;

use clap::ValueEnum;
use sim_core::Duration;
use sim_core::check::consistency::Anomaly;
use sim_histories::{Consistency, GoesOn, Model, Question, Recorded, Verdict, Wrong};

use super::promise::Promise;
use super::{Refused, found, model, open};
use crate::commands::args::Check;
use sim_record::run::catalogue::Catalogue;
use sim_record::run::memory::used;
use sim_record::run::stopwatch::Stopwatch;
use sim_view::judged::{Judged, Promises};

/// Reads a file and judges it. In a folder, that is the history of a test.
pub(super) fn judge(catalogue: &Catalogue, args: &Check, path: &Path) -> Result<Judged, Refused> {
    let path = found::history(path).map_err(|wrong| Refused::new(path, wrong))?;
    let (file, source) = open(&path)?;
    let wrong = |wrong: Wrong| Refused::new(&path, wrong);
    let mut history = sim_histories::read(source, args.format).map_err(wrong)?;
    let own = || catalogue.models().iter().copied().find(|model| model.describes(&history));
    let model: Model = match &args.model {
        Some(name) => model::find(catalogue, name).map_err(wrong)?,
        None => match own() {
            Some(own) => own,
            None => Question::about(&history).map_err(wrong)?.model,
        },
    };
    let mut question = Promise::question(args.consistency, &history, model).map_err(wrong)?;
    question.initial.clone_from(&args.initial);
    question.budget = u64::MAX;
    let limits = Limits::new(args);
    let goes_on = || limits.goes_on();
    let verdict = history.judge_while(&question, &goes_on).map_err(wrong)?;
    let notes = history.notes(&question).map_err(wrong)?;
    let (mut keeps, mut anomalies, mut promises) = (None, Vec::new(), Promises::default());
    if let Verdict::Violated(found) = &verdict {
        if args.anomalies {
            anomalies = history.anomalies(&question, &goes_on).map_err(wrong)?;
            promises = all(&mut history, &question, &goes_on);
        }
        // A value that nothing wrote fits weaker promises only if it was there at first.
        let is_garbage = found.anomaly == Anomaly::GarbageRead.to_string();
        for &consistency in question.consistency.weaker().iter().filter(|_| !is_garbage) {
            let weaker = Question { consistency, ..question.clone() };
            let limits = limits.beside();
            // Not all operations are judged by weaker promises.
            if consistency.is_about(question.model)
                && matches!(history.judge_while(&weaker, &|| limits.goes_on()), Ok(Verdict::Holds))
            {
                keeps = Some(consistency);
                break;
            }
        }
    }
    let why = match &verdict {
        Verdict::Unknown(why) => why.clone(),
        _ => limits.reached(),
    };
    let Question { model, consistency, .. } = question;
    Ok(Judged {
        file,
        history,
        model,
        consistency,
        verdict,
        why,
        notes,
        keeps,
        anomalies,
        promises,
    })
}

/// All promises about the model, by the verdicts on them. Those that the history cannot tell of are left out.
fn all(history: &mut Recorded, question: &Question, goes_on: GoesOn<'_>) -> Promises {
    let mut promises = Promises::default();
    // The promise of a workload is the only one about it.
    let about =
        |it: &&Consistency| question.model.promise().is_none() && it.is_about(question.model);
    for &consistency in Consistency::value_variants().iter().filter(about) {
        let question = Question { consistency, ..question.clone() };
        match history.judge_while(&question, goes_on) {
            Ok(Verdict::Holds) => promises.kept.push(consistency.name()),
            Ok(Verdict::Violated(_)) => promises.ruled_out.push(consistency.name()),
            Ok(Verdict::Exhausted | Verdict::Unknown(_)) => {
                promises.unknown.push(consistency.name())
            }
            Err(_) => {}
        }
    }
    promises
}

/// How long and with how much memory a history may be searched.
struct Limits {
    watch: Stopwatch,
    budget: Duration,
    /// In bytes. A history may be larger than that before the search begins.
    memory: usize,
}

impl Limits {
    fn new(args: &Check) -> Self {
        let megabytes = usize::try_from(args.memory).unwrap_or(usize::MAX);
        let allowed = megabytes.saturating_mul(1 << 20);
        let memory = allowed.max(used().saturating_add(allowed / 10));
        Self { watch: Stopwatch::start(), budget: args.budget, memory }
    }

    /// Those for a remark beside the verdict, which is not to wait for it: as long again as it took, or a second.
    fn beside(&self) -> Self {
        let spent = self.watch.elapsed();
        let until = spent.saturating_add(spent.max(Duration::from_secs(1)));
        Self { budget: until.min(self.budget), ..*self }
    }

    /// Which of the two was used up.
    fn reached(&self) -> String {
        if self.watch.elapsed() < self.budget {
            let megabytes = self.memory >> 20;
            format!(
                "the search needs more than {megabytes} MB; --memory {} allows more",
                4 * megabytes
            )
        } else {
            format!("the search takes longer than {}; --budget 10m allows more", self.budget)
        }
    }

    fn goes_on(&self) -> bool {
        self.watch.elapsed() < self.budget && used() < self.memory
    }
}
