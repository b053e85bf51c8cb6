//! Parses the history formats of other tools that check weak isolation levels. These formats list each session's
//! transactions on registers, and have no timestamps:
//!
//! - Plume and PolySI (<https://github.com/Plume-Org/Plume>): one line `r(KEY,VALUE,SESSION,TRANSACTION)` or `w(…)` per
//!   access. Registers start at 0, and transaction -1 marks an aborted write.
//! - AWDIT's `test` format (<https://github.com/lassemoldrup/AWDIT>): one line `r KEY VALUE` or `w KEY VALUE` per
//!   access. A line of dashes separates transactions, and a line of equals signs separates sessions.

use super::exported::ExportMetadata;
use super::stream::HistoryReader;
use super::symbols::{LookupTable, Symbol, SymbolTable};
use super::{
    AccessKind, Call, CallAnnotation, CallBody, Format, HistoryError, Outcome, ParseError,
    RecordedHistory, TransactionAccess,
};

/// The sessions and transactions read so far.
#[derive(Default)]
struct SessionHistoryBuilder {
    symbols: SymbolTable,
    processes: Vec<Symbol>,
    transactions: Vec<Transaction>,
    /// Each access, with the index of its transaction.
    accesses: Vec<(u32, TransactionAccess)>,
}

struct Transaction {
    session: u32,
    line: u64,
    outcome: Outcome,
}

impl SessionHistoryBuilder {
    fn session(&mut self, name: u64) -> u32 {
        self.processes.push(self.symbols.number(name));
        number(self.processes.len() - 1)
    }

    fn begin(&mut self, session: u32, line: u64, outcome: Outcome) -> u32 {
        self.transactions.push(Transaction { session, line, outcome });
        number(self.transactions.len() - 1)
    }

    fn add(&mut self, transaction: u32, kind: AccessKind, key: u64, value: u64) {
        let [key, value] = [key, value].map(|it| self.symbols.number(it));
        self.accesses.push((transaction, TransactionAccess { kind, key, value }));
    }

    /// Builds the history, interleaving the sessions round-robin.
    fn finish(mut self, format: Format) -> RecordedHistory {
        // Sort the accesses by transaction, because a transaction's accesses may be scattered throughout the file.
        self.accesses.sort_by_key(|(transaction, _)| *transaction);
        // Group the transactions by session.
        let mut sessions = vec![Vec::new(); self.processes.len()];
        let mut next = 0;
        for (index, transaction) in (0..).zip(&self.transactions) {
            let from = next;
            while self.accesses.get(next).is_some_and(|(of, _)| *of == index) {
                next += 1;
            }
            let body = CallBody::Transaction { from: number(from), to: number(next) };
            sessions[transaction.session as usize].push((transaction, body));
        }
        let mut calls = Vec::with_capacity(self.transactions.len());
        let mut left: Vec<_> = sessions.iter().map(|session| session.iter()).collect();
        let mut moment = 0;
        while !left.is_empty() {
            let from = calls.len();
            left.retain_mut(|session| {
                let Some(&(&Transaction { session: process, line, outcome }, body)) =
                    session.next()
                else {
                    return false;
                };
                moment += 1;
                let (lines, invoked, ended, mark) = ([line, 0], moment, None, CallAnnotation::None);
                calls.push(Call {
                    process,
                    lines,
                    invoked,
                    ended,
                    outcome,
                    mark,
                    error: Symbol::NIL,
                    node: Symbol::NIL,
                    meets_fault: false,
                    times: [0; 2],
                    body,
                });
                true
            });
            // Each round takes the next transaction from every session. End these transactions only after all of them
            // have started, so that they count as concurrent.
            for call in &mut calls[from..] {
                moment += 1;
                call.ended = Some(moment);
            }
        }
        RecordedHistory {
            last_time: None,
            format,
            has_times: false,
            has_lines: true,
            requests: Vec::new(),
            has_faults: false,
            has_missing_keys: false,
            has_tuples: false,
            mismatches: Vec::new(),
            metadata: ExportMetadata::default(),
            symbols: self.symbols,
            processes: self.processes,
            calls,
            accesses: self.accesses.into_iter().map(|(_, access)| access).collect(),
        }
    }
}

fn number(index: usize) -> u32 {
    u32::try_from(index).expect("fewer than 2^32 accesses")
}

pub(super) fn plume(mut stream: HistoryReader<'_>) -> Result<RecordedHistory, HistoryError> {
    let mut sessions = SessionHistoryBuilder::default();
    let mut indexes: LookupTable<u64, u32> = LookupTable::default();
    // Maps a transaction's number in the file to its index and session.
    let mut transactions: LookupTable<u64, (u32, u32)> = LookupTable::default();
    // Cache the transaction from the previous line, because consecutive lines usually belong to the same transaction.
    let mut last = None;
    while let Some(line) = stream.next_line()? {
        let text = &stream.text()[line.clone()];
        if text.trim_ascii().is_empty() {
            continue;
        }
        let Some(PlumeLine { kind, key, value, session, transaction }) = PlumeLine::read(text)
        else {
            return Err(stream.error(ParseError::at(line, "this is not a read or a write", PLUME)));
        };
        let of = match last {
            Some((others, of)) if others == (session, transaction) => of,
            _ => {
                let number = stream.line_of(line.start);
                let index = *indexes.entry(session).or_insert_with(|| sessions.session(session));
                let Some(name) = transaction else {
                    if kind == AccessKind::Write {
                        let failed = sessions.begin(index, number, Outcome::Failed);
                        sessions.add(failed, kind, key, value);
                    }
                    continue;
                };
                let new = || (sessions.begin(index, number, Outcome::Ok), index);
                let (of, its_session) = *transactions.entry(name).or_insert_with(new);
                if its_session != index {
                    let what = format!("transaction {name} already belongs to another session");
                    let help = "transaction numbers must be unique across the whole file";
                    return Err(stream.error(ParseError::at(line, what, help)));
                }
                last = Some(((session, transaction), of));
                of
            }
        };
        sessions.add(of, kind, key, value);
    }
    Ok(sessions.finish(Format::Plume))
}

const PLUME: &str = "write r(KEY,VALUE,SESSION,TRANSACTION) or w(KEY,VALUE,SESSION,TRANSACTION), with a number in each position";

/// One line in Plume's format. `transaction` is `None` for an aborted transaction.
struct PlumeLine {
    kind: AccessKind,
    key: u64,
    value: u64,
    session: u64,
    transaction: Option<u64>,
}

impl PlumeLine {
    fn read(line: &[u8]) -> Option<Self> {
        let (kind, rest) = kind(line.trim_ascii())?;
        let mut fields = rest.strip_prefix(b"(")?.strip_suffix(b")")?;
        let (key, value, session) = (field(&mut fields)?, field(&mut fields)?, field(&mut fields)?);
        let transaction = match fields.trim_ascii() {
            b"-1" => None,
            written => Some(digits(written)?),
        };
        Some(Self { kind, key, value, session, transaction })
    }
}

/// Consumes a number and the comma after it.
fn field(fields: &mut &[u8]) -> Option<u64> {
    let length = fields.iter().position(|byte| *byte == b',')?;
    let (written, rest) = fields.split_at(length);
    *fields = &rest[1..];
    digits(written).or_else(|| digits(written.trim_ascii()))
}

pub(super) fn awdit(mut stream: HistoryReader<'_>) -> Result<RecordedHistory, HistoryError> {
    let mut sessions = SessionHistoryBuilder::default();
    // The current session and transaction.
    let (mut session, mut transaction) = (None, None);
    while let Some(line) = stream.next_line()? {
        let text = stream.text()[line.clone()].trim_ascii();
        match text.first() {
            None => continue,
            Some(b'-') if text.iter().all(|byte| *byte == b'-') => {
                transaction = None;
                continue;
            }
            Some(b'=') if text.iter().all(|byte| *byte == b'=') => {
                (session, transaction) = (None, None);
                continue;
            }
            Some(_) => {}
        }
        let access = kind(text).and_then(|(kind, rest)| {
            let mut fields = rest.split(u8::is_ascii_whitespace).filter(|field| !field.is_empty());
            let mut next = || fields.next().and_then(digits);
            let (key, value) = (next()?, next()?);
            fields.next().is_none().then_some((kind, key, value))
        });
        let Some((kind, key, value)) = access else {
            return Err(stream.error(ParseError::at(line, "this is not a read or a write", AWDIT)));
        };
        let number = stream.line_of(line.start);
        let count = sessions.processes.len() as u64;
        let session = *session.get_or_insert_with(|| sessions.session(count));
        let of = transaction.get_or_insert_with(|| sessions.begin(session, number, Outcome::Ok));
        sessions.add(*of, kind, key, value);
    }
    Ok(sessions.finish(Format::Awdit))
}

const AWDIT: &str = "write `r KEY VALUE` or `w KEY VALUE` with numbers; ----- ends a transaction, and ===== ends a session";

fn kind(line: &[u8]) -> Option<(AccessKind, &[u8])> {
    match line {
        [b'r', rest @ ..] => Some((AccessKind::Read, rest)),
        [b'w', rest @ ..] => Some((AccessKind::Write, rest)),
        _ => None,
    }
}

fn digits(written: &[u8]) -> Option<u64> {
    let mut number = 0_u64;
    // No overflow check is needed here, because any number with at most 19 digits fits in a `u64`.
    if (1..20).contains(&written.len()) {
        for digit in written {
            let digit = digit.wrapping_sub(b'0');
            if digit > 9 {
                return None;
            }
            number = number.wrapping_mul(10).wrapping_add(u64::from(digit));
        }
        return Some(number);
    }
    for digit in written {
        let digit = digit.is_ascii_digit().then(|| u64::from(digit - b'0'))?;
        number = number.checked_mul(10)?.checked_add(digit)?;
    }
    (!written.is_empty()).then_some(number)
}
