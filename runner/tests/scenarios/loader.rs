//! Fuzzes the scenario loader with random mutations of valid and invalid scenarios. The loader must not panic, every
//! error must have a position, and accepted scenarios must run.
//!
//! By default, a fixed number of mutations is tried. Set `LOADER_SECONDS` to run for a given time instead, and
//! `LOADER_SEED` to get different mutations. The libFuzzer target in `fuzz/` performs the same checks.

use std::fs;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::Path;
use std::time::{Duration, Instant};

use sim_runner::Catalogue;
use sim_search::fuzz_checks::{LoadOutcome, survives};

use crate::register::StubRegisterSubject;
use crate::{scenarios_in, transcripts};

/// The number of mutations to try if `LOADER_SECONDS` is not set.
const DEFAULT_MUTATIONS: u64 = 1_500;

#[test]
#[expect(clippy::print_stdout, reason = "a long run reports what it did")]
fn the_loader_survives_every_mutated_scenario() {
    let catalogue = Catalogue::standard().with::<StubRegisterSubject>();
    let corpus = corpus();
    let runs = |bytes: &&Vec<u8>| check(&catalogue, bytes) == LoadOutcome::Ran;
    let good: Vec<&Vec<u8>> = corpus.iter().filter(runs).collect();
    assert!(good.len() >= 10, "only {} are scenarios", good.len());
    let lasting = number("LOADER_SECONDS").map(Duration::from_secs);
    let mut mutator =
        Mutator(number("LOADER_SEED").unwrap_or(0).wrapping_add(0x9e37_79b9_7f4a_7c15));
    let begin = now();
    let (mut tried, mut ran) = (0, 0);
    while lasting.map_or(tried < DEFAULT_MUTATIONS, |lasting| begin.elapsed() < lasting) {
        // Mostly mutate valid scenarios, because only nearly valid input reaches the loader's later checks.
        let mut bytes = match mutator.below(4) {
            0 => corpus[mutator.below(corpus.len())].clone(),
            _ => good[mutator.below(good.len())].clone(),
        };
        for _ in 0..=mutator.below(3) {
            mutator.mutate(&mut bytes, &corpus);
        }
        ran += u64::from(check(&catalogue, &bytes) == LoadOutcome::Ran);
        tried += 1;
    }
    println!("{tried} scenarios were tried, and {ran} of them ran");
    assert!(ran * 50 > tried, "only {ran} of {tried} were run: the rest proves little");
}

#[track_caller]
fn check(catalogue: &Catalogue, bytes: &[u8]) -> LoadOutcome {
    let survived = catch_unwind(AssertUnwindSafe(|| survives(catalogue, bytes)));
    let why = match survived {
        Ok(Ok(outcome)) => return outcome,
        Ok(Err(why)) => why,
        Err(_) => String::from("it panicked"),
    };
    panic!("{why}\n\n{}\n\n{bytes:?}", String::from_utf8_lossy(bytes));
}

/// The valid and invalid scenarios that mutations start from.
fn corpus() -> Vec<Vec<u8>> {
    let here = Path::new(env!("CARGO_MANIFEST_DIR"));
    let folders = ["tests/bad", "tests/good", "../scenarios", "../scenarios/raft"];
    let files = folders.iter().flat_map(|folder| scenarios_in(&here.join(folder)));
    let files = files.map(|path| fs::read(path).expect("the file is accessible"));
    let cases = transcripts::all().into_iter().flat_map(|transcript| transcript.cases);
    let corpus: Vec<Vec<u8>> = files.chain(cases.map(|case| case.text.into_bytes())).collect();
    assert!(corpus.len() > 200, "{} files", corpus.len());
    corpus
}

/// Bytes that are likely to confuse the parser when inserted into a scenario, such as YAML punctuation, control
/// characters and invalid UTF-8.
const SPECIAL_BYTES: &[u8] = b"\0\t\n\r #:,-[]{}'\"&*!|>%@`~0aZ\x7f\xc3\xff";

/// Mutates input at random, using a xorshift generator.
struct Mutator(u64);

impl Mutator {
    fn below(&mut self, bound: usize) -> usize {
        self.0 ^= self.0 << 13;
        self.0 ^= self.0 >> 7;
        self.0 ^= self.0 << 17;
        usize::try_from(self.0 % (bound as u64)).expect("the number fits in usize")
    }

    /// Returns a short random range within `0..length`.
    fn part(&mut self, length: usize) -> std::ops::Range<usize> {
        let start = self.below(length + 1);
        start..(start + self.below(60)).min(length)
    }

    fn mutate(&mut self, bytes: &mut Vec<u8>, corpus: &[Vec<u8>]) {
        let place = self.below(bytes.len() + 1);
        match self.below(11) {
            // Insert a special byte or an arbitrary one.
            0 => {
                let sign = SPECIAL_BYTES[self.below(SPECIAL_BYTES.len())];
                bytes.insert(place, sign);
            }
            1 => bytes.insert(place, u8::try_from(self.below(256)).expect("a byte")),
            2 => bytes.truncate(place),
            3 => drop(bytes.drain(self.part(bytes.len()))),
            // Insert a fragment of another scenario, or repeat a fragment of this one.
            4 => {
                let other = &corpus[self.below(corpus.len())];
                let part = other[self.part(other.len())].to_vec();
                bytes.splice(place..place, part);
            }
            5 => {
                let part = bytes[self.part(bytes.len())].repeat(1 + self.below(40));
                bytes.splice(place..place, part);
            }
            6 => self.lines(bytes, |mutator, lines| {
                let (one, other) = (mutator.below(lines.len()), mutator.below(lines.len()));
                lines.swap(one, other);
            }),
            7 => self.lines(bytes, |mutator, lines| drop(lines.remove(mutator.below(lines.len())))),
            8 => self.lines(bytes, |mutator, lines| {
                let (from, to) = (mutator.below(lines.len()), mutator.below(lines.len()));
                lines.insert(to, lines[from].clone());
            }),
            _ => self.number(bytes),
        }
    }

    fn lines(&mut self, bytes: &mut Vec<u8>, change: impl Fn(&mut Self, &mut Vec<Vec<u8>>)) {
        let mut lines: Vec<Vec<u8>> =
            bytes.split(|&byte| byte == b'\n').map(<[u8]>::to_vec).collect();
        change(self, &mut lines);
        *bytes = lines.join(&b'\n');
    }

    /// Replaces a number with a boundary value, to provoke arithmetic errors.
    fn number(&mut self, bytes: &mut Vec<u8>) {
        let is_digit = |place: &usize| bytes[*place].is_ascii_digit();
        let starts = (0..bytes.len()).filter(|place| is_digit(place));
        let starts: Vec<usize> = starts.filter(|&at| at == 0 || !is_digit(&(at - 1))).collect();
        if starts.is_empty() {
            return;
        }
        let start = starts[self.below(starts.len())];
        let length = bytes[start..].iter().take_while(|byte| byte.is_ascii_digit()).count();
        let numbers = [
            "0",
            "1",
            "2",
            "-1",
            "63",
            "64",
            "65",
            "1_000",
            "65536",
            "999999",
            "4294967295",
            "4294967296",
            "876000",
            "5124095",
            "9223372036854775807",
            "9223372036854775808",
            "18446744073709551615",
            "18446744073709551616",
            "1e9",
            "0.5",
            "0x10",
            "007",
            "1__0",
            "340282366920938463463374607431768211456",
        ];
        let number = numbers[self.below(numbers.len())].bytes();
        bytes.splice(start..start + length, number);
    }
}

#[expect(clippy::disallowed_methods, reason = "CI configures the test")]
fn number(variable: &str) -> Option<u64> {
    let text = std::env::var(variable).ok()?;
    Some(text.parse().unwrap_or_else(|_| panic!("{variable} must be a number")))
}

#[expect(clippy::disallowed_methods, reason = "the test has a wall-clock limit")]
fn now() -> Instant {
    Instant::now()
}
