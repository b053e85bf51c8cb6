//! The values of a history as small numbers: two values are equal if and only if their symbols are.

use std::borrow::Cow;
#[expect(
    clippy::disallowed_types,
    reason = "values are looked up in it, and it is never walked through"
)]
use std::collections::HashMap;
use std::fmt;
use std::hash::{BuildHasher, Hasher, RandomState};
use std::rc::Rc;

use super::Wrong;
use super::notation::{End, Form, Kind, Notation};

/// A value. Numbers from 0 to 2^31 - 1 stand for themselves, others for a place in the table.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Symbol(u32);

/// The highest bit: the rest is a place.
const PLACE: u32 = 1 << 31;

impl Symbol {
    /// `nil`: nothing, or nothing known.
    pub(crate) const NIL: Self = Self(PLACE);
    pub(crate) const ZERO: Self = Self(0);
    /// The text without letters.
    pub(crate) const EMPTY: Self = Self(PLACE | 1);

    fn number(number: u64) -> Option<Self> {
        u32::try_from(number).ok().filter(|number| *number < PLACE).map(Self)
    }

    const fn place(place: usize) -> Self {
        assert!(place < PLACE as usize, "a history has fewer than 2^31 different values");
        #[expect(clippy::cast_possible_truncation, reason = "it is smaller than 2^31")]
        Self(PLACE | place as u32)
    }

    /// As a number, for tables.
    pub(crate) const fn bits(self) -> u32 {
        self.0
    }

    pub(crate) const fn from_bits(bits: u32) -> Self {
        Self(bits)
    }
}

/// A number as it is written, any other value as a mark that [`Symbols::spell`] replaces: checkers print what they
/// judge, and know no table.
impl fmt::Debug for Symbol {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.0 {
            number if number < PLACE => write!(f, "{number}"),
            place => write!(f, "{MARK}{}{MARK}", place - PLACE),
        }
    }
}

/// Encloses the place of a value. No value is printed with it.
const MARK: char = '\u{1}';

/// The value of a symbol.
enum Value {
    /// As it is written.
    Word(Rc<str>),
    /// The kind, as a symbol, and then the items. Those of a set are sorted.
    Items(Rc<[Symbol]>),
}

const LIST: Symbol = Symbol(0);
const SET: Symbol = Symbol(1);
const MAP: Symbol = Symbol(2);

/// Hashes short keys in a fraction of the time that the standard library takes. It begins anywhere, as that does, so no
/// file is slow to read because its values were chosen so.
#[derive(Clone)]
pub(super) struct Quick(u64);

impl Default for Quick {
    fn default() -> Self {
        Self(RandomState::new().hash_one(0))
    }
}

impl BuildHasher for Quick {
    type Hasher = Self;

    fn build_hasher(&self) -> Self {
        self.clone()
    }
}

impl Hasher for Quick {
    fn finish(&self) -> u64 {
        self.0
    }

    fn write(&mut self, bytes: &[u8]) {
        let (words, rest) = bytes.as_chunks::<8>();
        words.iter().for_each(|word| self.write_u64(u64::from_le_bytes(*word)));
        let mut last = [0; 8];
        last[..rest.len()].copy_from_slice(rest);
        self.write_u64(u64::from_le_bytes(last));
    }

    fn write_u8(&mut self, value: u8) {
        self.write_u64(value.into());
    }

    fn write_u32(&mut self, value: u32) {
        self.write_u64(value.into());
    }

    /// Both halves of a product depend on all bits of its factors.
    fn write_u64(&mut self, value: u64) {
        let product = u128::from(self.0 ^ value) * 0x9E37_79B9_7F4A_7C15;
        self.0 = (product as u64 ^ (product >> 64) as u64).wrapping_add(0x2545_F491_4F6C_DD1D);
    }

    fn write_usize(&mut self, value: usize) {
        self.write_u64(value as u64);
    }
}

/// The table of all values.
#[expect(
    clippy::disallowed_types,
    reason = "values are looked up in them, and they are never walked through"
)]
pub(crate) struct Symbols {
    values: Vec<Value>,
    words: HashMap<Rc<str>, Symbol, Quick>,
    lists: HashMap<Rc<[Symbol]>, Symbol, Quick>,
    /// Items that are being read.
    items: Vec<Symbol>,
    /// Whether the values are those of JSON.
    pub(super) is_json: bool,
}

impl Default for Symbols {
    fn default() -> Self {
        let mut symbols = Self {
            values: Vec::new(),
            words: Default::default(),
            lists: Default::default(),
            items: Vec::new(),
            is_json: false,
        };
        assert_eq!(symbols.word("nil"), Symbol::NIL);
        assert_eq!(symbols.word("\"\""), Symbol::EMPTY);
        symbols
    }
}

impl Symbols {
    /// The symbol of a value as it is written.
    pub(crate) fn word(&mut self, word: &str) -> Symbol {
        if let Some(known) = self.words.get(word) {
            return *known;
        }
        let symbol = Symbol::place(self.values.len());
        let word: Rc<str> = word.into();
        self.values.push(Value::Word(Rc::clone(&word)));
        self.words.insert(word, symbol);
        symbol
    }

    /// The symbol of a number.
    pub(crate) fn number(&mut self, number: u64) -> Symbol {
        Symbol::number(number).unwrap_or_else(|| self.word(&number.to_string()))
    }

    /// The symbol of a part of a form.
    pub(super) fn of(&mut self, form: &Form, node: usize, text: &[u8]) -> Symbol {
        let written = || String::from_utf8_lossy(&text[form.span(node)]);
        let kind = match form.kind(node) {
            Kind::Nil => return Symbol::NIL,
            Kind::Number => {
                let digits = &text[form.span(node)];
                if let Some(number) = small(digits) {
                    return Symbol(number);
                }
                let digits = written();
                let whole = digits.strip_suffix('N').unwrap_or(&digits);
                let whole = whole.strip_prefix('+').unwrap_or(whole);
                return match whole.parse::<i128>() {
                    Ok(number) => match u64::try_from(number) {
                        Ok(number) => self.number(number),
                        Err(_) => self.word(&number.to_string()),
                    },
                    Err(_) => match decimal(whole) {
                        // JSON has one kind of numbers: 1e2 is 100.
                        Some(number) if self.is_json && number.ends_with(".0") => {
                            let whole = number.trim_end_matches(".0");
                            match whole.parse() {
                                Ok(number) => self.number(number),
                                Err(_) => self.word(whole),
                            }
                        }
                        Some(number) => self.word(&number),
                        None => self.word(whole),
                    },
                };
            }
            Kind::Text => return self.word(&plain(&written())),
            Kind::Name => return self.word(&written()),
            Kind::List => LIST,
            Kind::Set => SET,
            Kind::Map => MAP,
        };
        let begins = self.items.len();
        self.items.push(kind);
        for item in form.items(node) {
            let symbol = self.of(form, item, text);
            self.items.push(symbol);
        }
        match kind {
            SET => {
                let mut members = self.items.split_off(begins + 1);
                members.sort_unstable();
                members.dedup();
                self.items.extend(members);
            }
            MAP => {
                let mut pairs: Vec<[Symbol; 2]> = self.items[begins + 1..]
                    .chunks(2)
                    .map(|pair| [pair[0], pair.get(1).copied().unwrap_or(Symbol::NIL)])
                    .collect();
                pairs.sort_unstable();
                self.items.truncate(begins + 1);
                self.items.extend(pairs.iter().flatten());
            }
            _ => {}
        }
        let symbol = self.known(begins);
        self.items.truncate(begins);
        symbol
    }

    /// The symbol of a value in EDN.
    pub(crate) fn read(&mut self, text: &str) -> Result<Symbol, Wrong> {
        let mut form = Form::default();
        match form.read(text.as_bytes(), 0, Notation::Edn, false) {
            Ok(End::Whole(end)) if text[end..].trim().is_empty() => {
                Ok(self.of(&form, 0, text.as_bytes()))
            }
            _ => Err(Wrong::whole(
                format!("`{text}` is not a valid value"),
                "write it in EDN, such as 0, :empty or \"a string\"",
            )),
        }
    }

    /// The symbol of the items from a place on.
    fn known(&mut self, begins: usize) -> Symbol {
        let items = &self.items[begins..];
        if let Some(known) = self.lists.get(items) {
            return *known;
        }
        let symbol = Symbol::place(self.values.len());
        let items: Rc<[Symbol]> = items.into();
        self.values.push(Value::Items(Rc::clone(&items)));
        self.lists.insert(items, symbol);
        symbol
    }

    /// A name or a text as it is written; nothing of any other value.
    pub(crate) fn written(&self, symbol: Symbol) -> &str {
        match self.value(symbol) {
            Some(Value::Word(word)) => word,
            _ => "",
        }
    }

    /// The items of a list or a set.
    pub(crate) fn items(&self, symbol: Symbol) -> Option<&[Symbol]> {
        match self.value(symbol)? {
            Value::Items(items) if items[0] != MAP => Some(&items[1..]),
            _ => None,
        }
    }

    /// The keys of a map, with their values.
    pub(crate) fn entries(&self, symbol: Symbol) -> Option<impl Iterator<Item = (Symbol, Symbol)>> {
        match self.value(symbol)? {
            Value::Items(items) if items[0] == MAP => {
                Some(items[1..].chunks_exact(2).map(|pair| (pair[0], pair[1])))
            }
            _ => None,
        }
    }

    /// A whole number.
    pub(crate) fn integer(&self, symbol: Symbol) -> Option<i64> {
        match self.value(symbol) {
            None => Some(symbol.0.into()),
            Some(Value::Word(word)) => word.parse().ok(),
            Some(Value::Items(_)) => None,
        }
    }

    /// Whether it is a list, a set or a map.
    pub(crate) fn has_parts(&self, symbol: Symbol) -> bool {
        matches!(self.value(symbol), Some(Value::Items(_)))
    }

    /// The value of a text, without its quotes; any other value as it is written.
    pub(crate) fn text(&self, symbol: Symbol) -> String {
        let written = self.show(symbol);
        match written.strip_prefix('"').and_then(|rest| rest.strip_suffix('"')) {
            Some(text) => text.to_owned(),
            None => written,
        }
    }

    fn value(&self, symbol: Symbol) -> Option<&Value> {
        symbol.0.checked_sub(PLACE).map(|place| &self.values[place as usize])
    }

    /// A value as it is written.
    pub(crate) fn show(&self, symbol: Symbol) -> String {
        match self.value(symbol) {
            None => symbol.0.to_string(),
            Some(Value::Word(word)) => word.to_string(),
            Some(Value::Items(items)) => {
                let shown: Vec<String> = items[1..].iter().map(|item| self.show(*item)).collect();
                let (opens, closes) = match items[0] {
                    LIST => ("[", "]"),
                    SET => ("#{", "}"),
                    _ => ("{", "}"),
                };
                format!("{opens}{}{closes}", shown.join(" "))
            }
        }
    }

    /// The same, but of a long list or set only the elements that matter, and the last one.
    pub(crate) fn abridged(&self, symbol: Symbol, matters: &dyn Fn(Symbol) -> bool) -> String {
        let items = self.items(symbol).filter(|items| items.len() > FEW);
        let Some(items) = items else { return self.show(symbol) };
        let mut shown: Vec<String> = Vec::new();
        let mut is_left_out = false;
        for (place, item) in items.iter().enumerate() {
            if place + 1 == items.len() || shown.len() < 2 * FEW && matters(*item) {
                if std::mem::take(&mut is_left_out) {
                    shown.push("…".to_owned());
                }
                shown.push(self.show(*item));
            } else {
                is_left_out = true;
            }
        }
        let is_set = matches!(self.value(symbol), Some(Value::Items(items)) if items[0] == SET);
        let (opens, closes) = if is_set { ("#{", "}") } else { ("[", "]") };
        format!("{opens}{}{closes}", shown.join(" "))
    }

    /// The same in a few words, for messages.
    pub(crate) fn brief(&self, symbol: Symbol) -> String {
        let text = self.show(symbol);
        let letters = text.chars().count();
        if letters <= BRIEF {
            return text;
        }
        let (first, last): (String, String) =
            (text.chars().take(BRIEF - 20).collect(), text.chars().skip(letters - 18).collect());
        format!("{first} … {last}")
    }

    /// A text that a checker printed, with every value as it is written.
    pub(crate) fn spell(&self, text: &str) -> String {
        let mut spelt = String::with_capacity(text.len());
        for (position, part) in text.split(MARK).enumerate() {
            match part.parse::<u32>() {
                Ok(place) if position % 2 == 1 => spelt.push_str(&self.show(Symbol(PLACE | place))),
                _ => spelt.push_str(part),
            }
        }
        spelt
    }
}

/// How many elements are all shown.
const FEW: usize = 12;

/// How many letters are brief.
const BRIEF: usize = 80;

/// A text as it is written without need: `\u00e9` is `é`, and `\/` is `/`.
fn plain(written: &str) -> Cow<'_, str> {
    if !written.contains("\\u") && !written.contains("\\/") {
        return Cow::Borrowed(written);
    }
    let text = serde_json::from_str::<String>(written);
    let plain = text.and_then(|text| serde_json::to_string(&text));
    plain.map_or(Cow::Borrowed(written), Cow::Owned)
}

/// A decimal number without needless digits: 1.50 is 1.5, and 1e2 is 100.0. `None` if it has more digits than a number can
/// keep.
fn decimal(written: &str) -> Option<String> {
    let digits = written.bytes().take_while(|byte| !b"eE".contains(byte));
    let is_kept = digits.filter(u8::is_ascii_digit).count() <= 15;
    let number = written.parse::<f64>().ok().filter(|number| is_kept && number.is_finite())?;
    Some(format!("{number:?}"))
}

/// A number of up to nine digits.
fn small(digits: &[u8]) -> Option<u32> {
    if digits.len() > 9 {
        return None;
    }
    let mut number = 0;
    for digit in digits {
        if !digit.is_ascii_digit() {
            return None;
        }
        number = number * 10 + u32::from(digit - b'0');
    }
    Some(number)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn symbol(symbols: &mut Symbols, text: &str) -> Symbol {
        let mut form = Form::default();
        form.read(text.as_bytes(), 0, Notation::Edn, false).expect("it is a form");
        symbols.of(&form, 0, text.as_bytes())
    }

    #[test]
    fn equal_values_have_one_symbol() {
        let mut symbols = Symbols::default();
        let mut of = |text| symbol(&mut symbols, text);
        for (one, other) in [
            ("7", "7N"),
            ("007", "7"),
            ("[1 [2  nil]]", "( 1,[2 nil] )"),
            ("#{3 1 2}", "#{1 2 3}"),
            ("{:a 1 :b 2}", "{:b 2, :a 1}"),
            ("99999999999", "+99999999999"),
            ("1.50", "1.5"),
            ("\"caf\\u00e9 1\\/2\"", "\"café 1/2\""),
        ] {
            assert_eq!(of(one), of(other), "{one} {other}");
        }
        for (one, other) in [
            ("7", "\"7\""),
            ("[1]", "#{1}"),
            (":a", "a"),
            ("-7", "7"),
            ("1", "1.0"),
            ("#{1}", "#{}"),
            ("0.12345678901234567", "0.12345678901234568"),
        ] {
            assert_ne!(of(one), of(other), "{one} {other}");
        }
        symbols.is_json = true;
        let mut of = |text| symbol(&mut symbols, text);
        assert_eq!([of("1e2"), of("100.0")], [of("100"); 2]);
    }

    #[test]
    fn what_a_checker_printed_is_spelt_out() {
        let mut symbols = Symbols::default();
        let value = symbol(&mut symbols, "[:a {\"k\" 7}]");
        let printed = format!("Write({value:?}) 12 {:?}", Symbol::NIL);
        assert_eq!(symbols.spell(&printed), "Write([:a {\"k\" 7}]) 12 nil");
        assert_eq!(symbols.items(value).map(<[Symbol]>::len), Some(2));
    }
}
