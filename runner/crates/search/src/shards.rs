//! Reads and writes shard files. A sweep runs a scenario with many seeds, and can be split into shards that run on
//! separate machines. Each shard writes a file, and `sim merge` combines these files into one result. The format is
//! described in `docs/reference/file-formats.md`.

use std::collections::BTreeMap;
use std::fmt;
use std::fs::{self, File};
use std::io::{self, BufRead as _, BufReader, BufWriter, Read as _, Seek as _, Write as _};
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::str::FromStr;

use anyhow::{Context as _, bail};
use serde::{Deserialize, Serialize};
use sim_core::internal::hash::content;
use sim_run::catalogue::Catalogue;
use sim_run::files::file_parts::{BuildInfo, ScenarioIdentity};
use sim_run::report::RunReport;
use sim_scenario::{ScenarioSource, migrate, seeds};
use sim_text::paths::shown;
use sim_text::words::hex;
use sim_text::{inputs, outputs};

use crate::verdict::summary::shard::{PerRunData, ShardSummary};

/// The size in bytes of each binary value in the file, including the trailing checksum.
const WORD: u64 = size_of::<u64>() as u64;

/// The maximum length of the header line.
const MAX_HEADER_LENGTH: u64 = 1 << 30;

/// The file extension for shards.
const EXTENSION: &str = "shard";

/// Identifies one shard of a sweep. For example, `3/100` is the third of 100 shards.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Shard {
    /// The number of this shard, counted from 1.
    pub number: u64,
    /// The total number of shards.
    pub of: u64,
}

impl Shard {
    /// The maximum number of shards in a sweep. There is a limit because each shard needs its own file.
    const MAX: u64 = 1_000_000;

    /// Returns the part of the seed range `all` that this shard runs. The sizes of any two shards differ by at most one
    /// seed.
    pub fn seeds(self, all: &Range<u64>) -> Range<u64> {
        let length = u128::from(all.end - all.start);
        let cut = |shards: u64| {
            let before = length * u128::from(shards) / u128::from(self.of);
            all.start + u64::try_from(before).expect("the offset is within the range")
        };
        cut(self.number - 1)..cut(self.number)
    }

    /// Returns the shard that comes `steps` later, where the first follows the last. The shards of a grid take that slice of the
    /// cell with the index `steps`. A cell may have fewer seeds than there are shards, and some shards would otherwise get none.
    #[must_use]
    pub const fn shifted(self, steps: u64) -> Self {
        Self { number: (self.number - 1 + steps % self.of) % self.of + 1, of: self.of }
    }

    /// The shard's file name.
    pub(crate) fn file(self) -> String {
        format!("{}-of-{}.{EXTENSION}", self.number, self.of)
    }
}

impl fmt::Display for Shard {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.number, self.of)
    }
}

impl FromStr for Shard {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let form =
            || String::from("expected a shard number and the number of shards, such as 3/100");
        let (number, of) = text.split_once('/').ok_or_else(form)?;
        let [number, of] = [number, of].map(|text| seeds::number(text).map_err(|_| form()));
        match (number?, of?) {
            (_, of) if of > Self::MAX => Err(format!("the limit is {} shards", Self::MAX)),
            (_, 0) => Err(form()),
            (0, of) => Err(format!("the first shard is 1/{of}")),
            (number, of) if number > of => Err(format!("the last shard is {of}/{of}")),
            (number, of) => Ok(Self { number, of }),
        }
    }
}

/// The parameters of a sweep, which must be identical in all of its shards.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub struct SweepParameters {
    /// The build that ran the shard.
    pub build: BuildInfo,
    /// A hash of the executable. It distinguishes different builds that have the same version number.
    pub program: String,
    /// The scenario that was run.
    pub scenario: ScenarioIdentity,
    /// The scenario's source, with all overrides applied.
    pub text: String,
    /// The seed range of the whole sweep, across all shards.
    pub seeds: Range<u64>,
    /// The number of shards.
    pub of: u64,
    /// The value of `--max-failures`.
    pub max_failures: usize,
    /// The maximum number of failing seeds to record individually for each property.
    pub remembered: usize,
    /// Whether coverage was recorded.
    pub coverage: bool,
    /// The hash of each host file that this shard read, such as a program, a library or an image.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub inputs: BTreeMap<String, String>,
    /// If the scenario is a grid, the cell that this sweep ran. The seeds above are then those of that cell.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cell: Option<GridCell>,
}

/// One cell of a matrix, or one row of a table. Each shard of the grid writes a file for each of its cells.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub struct GridCell {
    /// The position of the cell, counted from 0.
    pub index: usize,
    /// The number of cells.
    pub of: usize,
    /// A hash of the cell's scenario, which `sim merge` derives from that of the grid again. It is `None` if the
    /// migration has changed that scenario.
    pub text: Option<String>,
    /// The seeds of every cell, unless each has its own.
    pub seeds: Option<Range<u64>>,
}

impl GridCell {
    /// Returns the value of [`text`](Self::text) for a cell's scenario.
    pub fn hash(scenario: &ScenarioSource) -> String {
        hex(content(&scenario.text))
    }
}

impl SweepParameters {
    /// Returns the number that `--shard` had when it ran the given slice of this sweep.
    pub fn shard_of(&self, slice: u64) -> Shard {
        let index = self.cell.as_ref().map_or(0, |cell| cell.index as u64);
        Shard { number: slice, of: self.of }.shifted(self.of - index % self.of)
    }

    /// Explains why shards of the two sweeps cannot be merged, or returns `None` if they can.
    pub fn difference(&self, other: &Self, any_build: bool) -> Option<String> {
        let (one, two) = (&self.scenario, &other.scenario);
        let set = |overrides: &[String]| match overrides {
            [] => String::from("no --set"),
            _ => format!("--set {}", overrides.join(" --set ")),
        };
        let range = |seeds: &Range<u64>| format!("{}..{}", seeds.start, seeds.end);
        let differ =
            |what: &str, one: String, two: String| Some(format!("{what}: {one} and {two}"));
        let cell = |sweep: &Self| sweep.cell.clone();
        let requested =
            |sweep: &Self| cell(sweep).map_or_else(|| Some(sweep.seeds.clone()), |it| it.seeds);
        if (&one.name, &one.path) != (&two.name, &two.path) {
            differ("their scenarios differ", one.path.clone(), two.path.clone())
        } else if one.overrides != two.overrides {
            differ("their scenarios differ", set(&one.overrides), set(&two.overrides))
        } else if self.text != other.text {
            Some(format!("{} changed between the two runs", one.path))
        } else if requested(self) != requested(other) {
            let seeds =
                |sweep| requested(sweep).map_or_else(|| "the default".into(), |it| range(&it));
            differ("their seeds differ", seeds(self), seeds(other))
        } else if cell(self).zip(cell(other)).is_some_and(|(one, two)| {
            one.of != two.of || one.index == two.index && (one != two || self.seeds != other.seeds)
        }) {
            Some(String::from("their grids have different cells"))
        } else if self.of != other.of {
            differ(
                "their total numbers of shards differ",
                self.of.to_string(),
                other.of.to_string(),
            )
        } else if self.build != other.build {
            differ("their builds differ", self.build.to_string(), other.build.to_string())
        } else if self.program != other.program && !any_build {
            Some(format!(
                "their builds differ: two different binaries both report {}. If both were built from the same source, \
                 add --any-build",
                self.build
            ))
        } else if (self.max_failures, self.coverage) != (other.max_failures, other.coverage) {
            Some(String::from("they differ in --max-failures or --coverage"))
        } else {
            let mut inputs = self.inputs.iter().filter(|_| !any_build);
            let (name, _) = inputs
                .find(|(name, hash)| other.inputs.get(*name).is_some_and(|it| it != *hash))?;
            Some(format!(
                "{name} differs between them. Run the outdated shard again, or add --any-build if both were built from the same source"
            ))
        }
    }
}

/// Returns a hash of the current executable, or an empty string if the executable cannot be read.
pub fn program() -> String {
    std::env::current_exe().and_then(|path| inputs::hash(&path)).unwrap_or_default()
}

/// The JSON header on the first line of a shard file. It is followed by per-run data, which [`ShardReader`] reads.
#[derive(Serialize, Deserialize)]
pub struct ShardHeader {
    schema: u64,
    /// The slice of the seeds that this shard ran, counted from 1. See [`SweepParameters::shard_of`].
    pub shard: u64,
    /// The sweep that the shard belongs to.
    pub sweep: SweepParameters,
    /// The wall-clock time that it took to run the shard, in milliseconds.
    pub elapsed_ms: u64,
    /// The number of worker threads that ran the shard.
    pub jobs: usize,
    /// The aggregated results of the shard's runs.
    pub sums: ShardSummary,
    /// The scenario in a form that accepts whatever it ran with. Only a migration sets this.
    #[serde(default, skip_serializing)]
    pub lenient_text: Option<String>,
}

impl ShardHeader {
    /// Returns the scenario of the sweep.
    pub fn source(&self) -> ScenarioSource {
        let SweepParameters { scenario, text, .. } = &self.sweep;
        ScenarioSource {
            path: PathBuf::from(&scenario.path),
            name: scenario.name.clone(),
            text: text.clone(),
            overrides: scenario.overrides.clone(),
        }
    }
}

/// Writes a shard file. Per-run data is spooled to a temporary file to keep memory use constant.
pub struct ShardWriter {
    runs: BufWriter<File>,
    failed: io::Result<()>,
}

impl ShardWriter {
    /// Prepares to spool runs in `folder`, creating the folder if necessary.
    pub fn new(folder: &Path) -> anyhow::Result<Self> {
        let create = || {
            fs::create_dir_all(folder)?;
            tempfile::tempfile_in(folder)
        };
        let runs = create().with_context(|| format!("cannot write to {}", folder.display()))?;
        let runs = BufWriter::new(runs);
        Ok(Self { runs, failed: Ok(()) })
    }

    /// Appends the outcome of a run, and returns whether the write succeeded. If it failed, [`finish`](Self::finish)
    /// reports the error.
    pub fn add(&mut self, outcome: &RunReport) -> bool {
        let run = PerRunData::of(outcome);
        let terms = run.terms.iter().flatten().map(|term| term.to_bits());
        let mut words = std::iter::once(run.fingerprint).chain(terms);
        if self.failed.is_ok() {
            self.failed = words.try_for_each(|word| self.runs.write_all(&word.to_le_bytes()));
        }
        self.works()
    }

    /// Whether every write so far has succeeded.
    pub const fn works(&self) -> bool {
        self.failed.is_ok()
    }

    /// Writes the complete shard file into `folder` and returns its path.
    pub fn finish(
        self,
        folder: &Path,
        (shard, sweep, sums): (Shard, SweepParameters, ShardSummary),
        (elapsed_ms, jobs): (u64, usize),
    ) -> anyhow::Result<PathBuf> {
        let Self { runs, failed } = self;
        let cell = sweep.cell.as_ref().map(|cell| format!("{:03}.", cell.index + 1));
        let path = folder.join(cell.unwrap_or_default() + &sweep.shard_of(shard.number).file());
        // Only a repetition of the same runs makes a shard obsolete.
        let origin = format!("shard {}..{} {}", sweep.seeds.start, sweep.seeds.end, sweep.text);
        let shard = shard.number;
        let header = ShardHeader {
            schema: migrate::SHARD_SCHEMA,
            shard,
            sweep,
            elapsed_ms,
            jobs,
            sums,
            lenient_text: None,
        };
        let header = serde_json::to_string(&header)?;
        let write = |file: &mut dyn io::Write| {
            failed?;
            let mut runs = runs.into_inner()?;
            runs.rewind()?;
            let mut file = ChecksumWriter { file, sum: crc32fast::Hasher::new() };
            writeln!(file, "{header}")?;
            io::copy(&mut runs, &mut file)?;
            let ChecksumWriter { file, sum } = file;
            file.write_all(&u64::from(sum.finalize()).to_le_bytes())
        };
        outputs::write_with(&path, &origin, write)
            .with_context(|| format!("cannot write {}", path.display()))?;
        Ok(path)
    }
}

/// A writer that computes a running checksum.
struct ChecksumWriter<'a> {
    file: &'a mut dyn io::Write,
    sum: crc32fast::Hasher,
}

impl io::Write for ChecksumWriter<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let written = self.file.write(bytes)?;
        self.sum.update(&bytes[..written]);
        Ok(written)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.file.flush()
    }
}

/// Returns the paths of all shard files under the folder `path`, in sorted order. If `path` is a file, it is the only
/// path returned.
pub fn find(path: &Path) -> io::Result<Vec<PathBuf>> {
    if !path.is_dir() {
        return fs::metadata(path).map(|_| vec![path.into()]);
    }
    let mut found = Vec::new();
    for entry in fs::read_dir(path)? {
        let path = entry?.path();
        // Don't follow symbolic links, which could form a cycle.
        if path.is_dir() && !path.is_symlink() {
            found.extend(find(&path)?);
        } else if path.extension().is_some_and(|ending| ending == EXTENSION) {
            found.push(path);
        }
    }
    found.sort();
    Ok(found)
}

/// Opens a shard file of any release, and returns its header and a reader for its per-run data.
pub fn open(catalogue: &Catalogue, path: &Path) -> anyhow::Result<(ShardHeader, ShardReader)> {
    let open = || {
        let file = File::open(path)?;
        let length = file.metadata()?.len();
        read(catalogue, file, length)
    };
    open().with_context(|| format!("{} is not a complete shard file", shown(path)))
}

/// Returns whether the checksum at the end of the file matches the rest of the file.
fn has_checksum(file: &mut File, length: u64) -> io::Result<bool> {
    let Some(length) = length.checked_sub(WORD) else { return Ok(false) };
    let mut sum = ChecksumWriter { file: &mut io::sink(), sum: crc32fast::Hasher::new() };
    io::copy(&mut (&mut *file).take(length), &mut sum)?;
    let mut last = [0; size_of::<u64>()];
    file.read_exact(&mut last)?;
    file.rewind()?;
    Ok(u64::from_le_bytes(last) == u64::from(sum.sum.finalize()))
}

fn read(
    catalogue: &Catalogue,
    mut file: File,
    length: u64,
) -> anyhow::Result<(ShardHeader, ShardReader)> {
    #[derive(Deserialize)]
    struct SchemaVersion {
        schema: u64,
    }
    let is_intact = has_checksum(&mut file, length)?;
    let mut file = BufReader::new(file);
    let mut line = Vec::new();
    (&mut file).take(MAX_HEADER_LENGTH).read_until(b'\n', &mut line)?;
    let schema = serde_json::from_slice(&line).map(|SchemaVersion { schema }| schema);
    let checksum = match schema {
        Ok(schema) if !migrate::shard_has_checksum(schema) => 0,
        _ if is_intact => WORD,
        _ => bail!("it has changed since it was written: copy it again, or run this shard again"),
    };
    let current = migrate::shard_header(&line, &|protocol| catalogue.renames(protocol));
    let header: ShardHeader = serde_json::from_slice(&current.map_err(anyhow::Error::msg)?)?;
    let SweepParameters { seeds: all, of, .. } = &header.sweep;
    let shard = format!("{}/{of}", header.shard).parse::<Shard>().map_err(anyhow::Error::msg)?;
    if header.sweep.cell.as_ref().is_some_and(|cell| cell.index >= cell.of) {
        bail!("its cell is not a part of its grid");
    }
    if all.start > all.end {
        bail!("its seed range {}..{} is invalid", all.start, all.end);
    }
    let seeds = shard.seeds(all);
    let (quantities, ran) = (header.sums.quantities(), header.sums.ran());
    let words = ran.saturating_mul(1 + 2 * quantities as u64);
    let whole = words.saturating_mul(WORD).saturating_add(line.len() as u64 + checksum);
    if ran != seeds.end - seeds.start || length != whole {
        bail!("part of it is missing: copy it again");
    }
    Ok((header, ShardReader { file, quantities, left: ran }))
}

/// Reads the per-run data in seed order: a fingerprint, then a numerator and denominator for each measured quantity.
/// Each value is eight bytes, little-endian.
pub struct ShardReader {
    file: BufReader<File>,
    quantities: usize,
    left: u64,
}

impl ShardReader {
    fn word(&mut self) -> io::Result<u64> {
        let mut word = [0; size_of::<u64>()];
        self.file.read_exact(&mut word)?;
        Ok(u64::from_le_bytes(word))
    }

    fn run(&mut self) -> io::Result<PerRunData> {
        let fingerprint = self.word()?;
        let mut terms = Vec::with_capacity(self.quantities);
        for _ in 0..self.quantities {
            terms.push([f64::from_bits(self.word()?), f64::from_bits(self.word()?)]);
        }
        Ok(PerRunData { fingerprint, terms })
    }
}

impl Iterator for ShardReader {
    type Item = anyhow::Result<PerRunData>;

    fn next(&mut self) -> Option<Self::Item> {
        self.left = self.left.checked_sub(1)?;
        Some(self.run().map_err(anyhow::Error::from))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shards_cover_all_seeds_once() {
        for (all, of) in [(7..107, 7), (0..3, 5), (5..5, 2), (0..u64::MAX, 1_000_000)] {
            let parts = (1..=of).map(|number| Shard { number, of }.seeds(&all));
            let end = parts.fold(all.start, |end, part| {
                assert_eq!(part.start, end, "{all:?} in {of}");
                part.end
            });
            assert_eq!(end, all.end);
        }
    }

    #[test]
    fn a_shard_is_written_as_a_fraction() {
        assert_eq!("3/1_00".parse(), Ok(Shard { number: 3, of: 100 }));
        for (wrong, why) in [
            ("3", "expected a shard number and the number of shards, such as 3/100"),
            ("3/", "expected a shard number and the number of shards, such as 3/100"),
            ("0/0", "expected a shard number and the number of shards, such as 3/100"),
            ("0/9", "the first shard is 1/9"),
            ("10/9", "the last shard is 9/9"),
            ("1/1000001", "the limit is 1000000 shards"),
        ] {
            assert_eq!(wrong.parse::<Shard>(), Err(why.into()));
        }
    }
}
