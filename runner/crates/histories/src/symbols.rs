//! Interns the values in a history as integer IDs called symbols. Two values have the same symbol if and only if they
//! are equal.

use std::borrow::Cow;
use std::fmt;
use std::hash::{BuildHasher, Hasher, RandomState};
use std::rc::Rc;

use super::HistoryError;
use super::notation::{NodeKind, Notation, ParseStatus, SyntaxTree};

/// An interned value. A non-negative integer below 2^31 is stored directly. Any other value is stored in the symbol
/// table, and the symbol holds its index.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Symbol(u32);

/// The tag bit that marks a symbol as a table index.
const TABLE_TAG: u32 = 1 << 31;

impl Symbol {
    /// `nil`, which means empty or unknown.
    pub(crate) const NIL: Self = Self(TABLE_TAG);
    pub(crate) const ZERO: Self = Self(0);
    /// The empty string.
    pub(crate) const EMPTY: Self = Self(TABLE_TAG | 1);

    fn number(number: u64) -> Option<Self> {
        u32::try_from(number).ok().filter(|number| *number < TABLE_TAG).map(Self)
    }

    const fn index(index: usize) -> Self {
        assert!(index < TABLE_TAG as usize, "a history has fewer than 2^31 different values");
        #[expect(clippy::cast_possible_truncation, reason = "it is smaller than 2^31")]
        Self(TABLE_TAG | index as u32)
    }

    /// Returns the raw representation.
    pub(crate) const fn bits(self) -> u32 {
        self.0
    }

    pub(crate) const fn from_bits(bits: u32) -> Self {
        Self(bits)
    }
}

/// Prints small integers directly. Checkers have no access to the symbol table when they format a value, so any other
/// value is printed as a placeholder, which [`SymbolTable::expand`] later replaces with the real text.
impl fmt::Debug for Symbol {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.0 {
            number if number < TABLE_TAG => write!(f, "{number}"),
            index => write!(f, "{MARK}{}{MARK}", index - TABLE_TAG),
        }
    }
}

/// The character that marks the start and end of a symbol placeholder in `Debug` output. It never occurs in a printed
/// value.
const MARK: char = '\u{1}';

/// The value of a symbol.
enum InternedValue {
    /// A scalar, as written in the file.
    Word(Rc<str>),
    /// A collection. The first element is a tag (`LIST`, `SET` or `MAP`), and the remaining elements are the items. The
    /// items of a set are sorted.
    Items(Rc<[Symbol]>),
}

const LIST: Symbol = Symbol(0);
const SET: Symbol = Symbol(1);
const MAP: Symbol = Symbol(2);

/// A hash map with a fast hasher. Its order is random, so no result may depend on it.
#[expect(clippy::disallowed_types, reason = "no result depends on its order")]
pub(crate) type LookupTable<K, V> = std::collections::HashMap<K, V, FastHasher>;

/// A hasher that is much faster than the standard library's hasher for short keys. It is randomly seeded, so an input
/// file cannot be crafted to cause collisions.
#[derive(Clone)]
pub(crate) struct FastHasher(u64);

impl Default for FastHasher {
    fn default() -> Self {
        Self(RandomState::new().hash_one(0))
    }
}

impl BuildHasher for FastHasher {
    type Hasher = Self;

    fn build_hasher(&self) -> Self {
        self.clone()
    }
}

impl Hasher for FastHasher {
    fn finish(&self) -> u64 {
        self.0
    }

    fn write(&mut self, bytes: &[u8]) {
        let (words, rest) = bytes.as_chunks::<8>();
        words.iter().for_each(|word| self.write_u64(u64::from_le_bytes(*word)));
        self.write_u64(rest.iter().fold(0, |word, byte| word << 8 | u64::from(*byte)));
    }

    fn write_u8(&mut self, value: u8) {
        self.write_u64(value.into());
    }

    fn write_u32(&mut self, value: u32) {
        self.write_u64(value.into());
    }

    /// Mixes `value` into the hash with a folded multiply, which XORs the high and low halves of a 128-bit product.
    fn write_u64(&mut self, value: u64) {
        let product = u128::from(self.0 ^ value) * 0x9E37_79B9_7F4A_7C15;
        self.0 = (product as u64 ^ (product >> 64) as u64).wrapping_add(0x2545_F491_4F6C_DD1D);
    }

    fn write_usize(&mut self, value: usize) {
        self.write_u64(value as u64);
    }
}

/// Stores each distinct value in a history once, and converts between values and their symbols.
pub(crate) struct SymbolTable {
    values: Vec<InternedValue>,
    /// The keys are bytes, so that a known word need not be validated as UTF-8 again.
    words: LookupTable<Rc<[u8]>, Symbol>,
    lists: LookupTable<Rc<[Symbol]>, Symbol>,
    /// A stack of the items in the collections that are currently being interned.
    items: Vec<Symbol>,
    /// Whether the input is JSON rather than EDN.
    pub(super) is_json: bool,
}

impl Default for SymbolTable {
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

impl SymbolTable {
    /// Interns a scalar value, such as a keyword or string, given its text as written in the file.
    pub(crate) fn word(&mut self, word: &str) -> Symbol {
        self.word_from_bytes(word.as_bytes())
    }

    /// Like [`word`](Self::word), but replaces invalid UTF-8.
    pub(super) fn word_from_bytes(&mut self, bytes: &[u8]) -> Symbol {
        if let Some(known) = self.words.get(bytes) {
            return *known;
        }
        let word: Rc<str> = match std::str::from_utf8(bytes) {
            Ok(word) => word.into(),
            Err(_) => return self.word(&String::from_utf8_lossy(bytes)),
        };
        let symbol = Symbol::index(self.values.len());
        self.values.push(InternedValue::Word(Rc::clone(&word)));
        self.words.insert(word.into(), symbol);
        symbol
    }

    /// Interns an integer.
    pub(crate) fn number(&mut self, number: u64) -> Symbol {
        Symbol::number(number).unwrap_or_else(|| self.word(&number.to_string()))
    }

    /// Interns the value at index `node` in the syntax tree `form`.
    pub(super) fn of(&mut self, form: &SyntaxTree, node: usize, text: &[u8]) -> Symbol {
        let written = &text[form.span(node)];
        match form.kind(node) {
            NodeKind::Nil => Symbol::NIL,
            NodeKind::Number => small(written).map_or_else(|| self.of_number(written), Symbol),
            NodeKind::Text if written.contains(&b'\\') => {
                self.word(&plain(&String::from_utf8_lossy(written)))
            }
            NodeKind::Text | NodeKind::Name => self.word_from_bytes(written),
            NodeKind::List => self.of_collection(LIST, form, node, text),
            NodeKind::Set => self.of_collection(SET, form, node, text),
            NodeKind::Map => self.of_collection(MAP, form, node, text),
        }
    }

    /// Interns a number in any notation, so that equal numbers have one symbol.
    fn of_number(&mut self, written: &[u8]) -> Symbol {
        let digits = String::from_utf8_lossy(written);
        let whole = digits.strip_suffix('N').unwrap_or(&digits);
        let whole = whole.strip_prefix('+').unwrap_or(whole);
        match whole.parse::<i128>() {
            Ok(number) => match u64::try_from(number) {
                Ok(number) => self.number(number),
                Err(_) => self.word(&number.to_string()),
            },
            Err(_) => match decimal(whole) {
                // JSON has only one number type, so 1e2 equals 100.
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
        }
    }

    fn of_collection(
        &mut self,
        kind: Symbol,
        form: &SyntaxTree,
        node: usize,
        text: &[u8],
    ) -> Symbol {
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
        let symbol = self.intern_collection(begins);
        self.items.truncate(begins);
        symbol
    }

    /// Interns a list.
    pub(crate) fn list(&mut self, items: &[Symbol]) -> Symbol {
        self.collection(LIST, items)
    }

    /// Interns a map, given its keys and values.
    pub(crate) fn map(&mut self, mut entries: Vec<[Symbol; 2]>) -> Symbol {
        entries.sort_unstable();
        self.collection(MAP, entries.as_flattened())
    }

    fn collection(&mut self, kind: Symbol, items: &[Symbol]) -> Symbol {
        let begins = self.items.len();
        self.items.push(kind);
        self.items.extend(items);
        let symbol = self.intern_collection(begins);
        self.items.truncate(begins);
        symbol
    }

    /// Parses and interns an EDN value.
    pub(crate) fn read(&mut self, text: &str) -> Result<Symbol, HistoryError> {
        let mut form = SyntaxTree::default();
        match form.read(text.as_bytes(), 0, Notation::Edn, false) {
            Ok(ParseStatus::Complete(end)) if text[end..].trim().is_empty() => {
                Ok(self.of(&form, 0, text.as_bytes()))
            }
            _ => Err(HistoryError::whole(
                format!("`{text}` is not a valid value"),
                "write it in EDN, such as 0, :empty or \"a string\"",
            )),
        }
    }

    /// Interns the collection in `self.items[begins..]`.
    fn intern_collection(&mut self, begins: usize) -> Symbol {
        let items = &self.items[begins..];
        if let Some(known) = self.lists.get(items) {
            return *known;
        }
        let symbol = Symbol::index(self.values.len());
        let items: Rc<[Symbol]> = items.into();
        self.values.push(InternedValue::Items(Rc::clone(&items)));
        self.lists.insert(items, symbol);
        symbol
    }

    /// Returns the source text of a name or string, or `""` for a collection or small integer.
    pub(crate) fn written(&self, symbol: Symbol) -> &str {
        match self.value(symbol) {
            Some(InternedValue::Word(word)) => word,
            _ => "",
        }
    }

    /// Returns the items of a list or set, or `None` for any other value.
    pub(crate) fn items(&self, symbol: Symbol) -> Option<&[Symbol]> {
        match self.value(symbol)? {
            InternedValue::Items(items) if items[0] != MAP => Some(&items[1..]),
            _ => None,
        }
    }

    /// Returns the key-value pairs of a map, or `None` for any other value.
    pub(crate) fn entries(&self, symbol: Symbol) -> Option<impl Iterator<Item = (Symbol, Symbol)>> {
        match self.value(symbol)? {
            InternedValue::Items(items) if items[0] == MAP => {
                Some(items[1..].chunks_exact(2).map(|pair| (pair[0], pair[1])))
            }
            _ => None,
        }
    }

    /// Returns the value as an integer, if it is one.
    pub(crate) fn integer(&self, symbol: Symbol) -> Option<i64> {
        match self.value(symbol) {
            None => Some(symbol.0.into()),
            Some(InternedValue::Word(word)) => word.parse().ok(),
            Some(InternedValue::Items(_)) => None,
        }
    }

    /// Whether the value is a list, set or map.
    pub(crate) fn is_collection(&self, symbol: Symbol) -> bool {
        matches!(self.value(symbol), Some(InternedValue::Items(_)))
    }

    /// Like [`show`](Self::show), but removes the quotes from a string.
    pub(crate) fn text(&self, symbol: Symbol) -> String {
        let written = self.show(symbol);
        match written.strip_prefix('"').and_then(|rest| rest.strip_suffix('"')) {
            Some(text) => text.to_owned(),
            None => written,
        }
    }

    fn value(&self, symbol: Symbol) -> Option<&InternedValue> {
        symbol.0.checked_sub(TABLE_TAG).map(|index| &self.values[index as usize])
    }

    /// Formats a value as EDN.
    pub(crate) fn show(&self, symbol: Symbol) -> String {
        match self.value(symbol) {
            None => symbol.0.to_string(),
            Some(InternedValue::Word(word)) => word.to_string(),
            Some(InternedValue::Items(items)) => {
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

    /// Like [`show`](Self::show), but abbreviates a long list or set. Only the last element and the elements for which
    /// `matters` returns `true` are shown.
    pub(crate) fn abridged(&self, symbol: Symbol, matters: &dyn Fn(Symbol) -> bool) -> String {
        let items = self.items(symbol).filter(|items| items.len() > FEW);
        let Some(items) = items else { return self.show(symbol) };
        let mut shown: Vec<String> = Vec::new();
        let mut is_left_out = false;
        for (index, item) in items.iter().enumerate() {
            if index + 1 == items.len() || shown.len() < 2 * FEW && matters(*item) {
                if std::mem::take(&mut is_left_out) {
                    shown.push("…".to_owned());
                }
                shown.push(self.show(*item));
            } else {
                is_left_out = true;
            }
        }
        let is_set =
            matches!(self.value(symbol), Some(InternedValue::Items(items)) if items[0] == SET);
        let (opens, closes) = if is_set { ("#{", "}") } else { ("[", "]") };
        format!("{opens}{}{closes}", shown.join(" "))
    }

    /// Like [`show`](Self::show), but cuts out the middle of a long value.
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

    /// Replaces each symbol placeholder in a checker's output with the value that the symbol represents.
    pub(crate) fn expand(&self, text: &str) -> String {
        let mut spelt = String::with_capacity(text.len());
        for (position, part) in text.split(MARK).enumerate() {
            match part.parse::<u32>() {
                Ok(index) if position % 2 == 1 => {
                    spelt.push_str(&self.show(Symbol(TABLE_TAG | index)))
                }
                _ => spelt.push_str(part),
            }
        }
        spelt
    }
}

/// Collections up to this size are shown in full.
const FEW: usize = 12;

/// The number of characters above which `brief` shortens a value.
const BRIEF: usize = 80;

/// Removes unnecessary escapes from a string: `\u00e9` becomes `é`, and `\/` becomes `/`.
fn plain(written: &str) -> Cow<'_, str> {
    if !written.contains("\\u") && !written.contains("\\/") {
        return Cow::Borrowed(written);
    }
    let text = serde_json::from_str::<String>(written);
    let plain = text.and_then(|text| serde_json::to_string(&text));
    plain.map_or(Cow::Borrowed(written), Cow::Owned)
}

/// Normalises a decimal number, so that 1.50 becomes 1.5 and 1e2 becomes 100.0. Returns `None` if converting the number
/// to `f64` could lose precision.
fn decimal(written: &str) -> Option<String> {
    let digits = written.bytes().take_while(|byte| !b"eE".contains(byte));
    let is_kept = digits.filter(u8::is_ascii_digit).count() <= 15;
    let number = written.parse::<f64>().ok().filter(|number| is_kept && number.is_finite())?;
    Some(format!("{number:?}"))
}

/// Parses an unsigned integer of up to nine digits.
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

    fn symbol(symbols: &mut SymbolTable, text: &str) -> Symbol {
        let mut form = SyntaxTree::default();
        form.read(text.as_bytes(), 0, Notation::Edn, false).expect("the text is valid EDN");
        symbols.of(&form, 0, text.as_bytes())
    }

    #[test]
    fn equal_values_have_one_symbol() {
        let mut symbols = SymbolTable::default();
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
    fn placeholders_are_expanded() {
        let mut symbols = SymbolTable::default();
        let value = symbol(&mut symbols, "[:a {\"k\" 7}]");
        let printed = format!("Write({value:?}) 12 {:?}", Symbol::NIL);
        assert_eq!(symbols.expand(&printed), "Write([:a {\"k\" 7}]) 12 nil");
        assert_eq!(symbols.items(value).map(<[Symbol]>::len), Some(2));
    }
}
