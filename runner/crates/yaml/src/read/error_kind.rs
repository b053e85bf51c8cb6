//! The kinds of errors in YAML, and their wording.

/// What is wrong with a YAML text.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum YamlErrorKind {
    /// The text has the three backticks of a Markdown code block.
    CodeFence,
    /// A directive asks for another version of YAML.
    Directive,
    /// A map has a key twice. The key is known if it is a text.
    DuplicateKey(Option<String>),
    /// A quoted value continues on a line that is not indented.
    EarlierUnclosedQuote,
    /// A key is not a scalar.
    InvalidKey,
    /// A key follows an unclosed bracket. This has the bracket and its line, if they were found.
    KeyInOpenBracket(Option<(char, usize)>),
    /// A line is aligned neither with the list above nor with its entries.
    MisalignedEntry,
    /// A list entry starts in the middle of a line.
    MisplacedEntry,
    /// A key is indented below a scalar.
    MisplacedKey,
    /// An alias is inside the value of its own anchor.
    RecursiveAlias,
    /// An unquoted value starts with a character that YAML reserves.
    ReservedCharacter,
    /// An unquoted value contains a colon and a space.
    SecondColon,
    /// The text has several documents.
    SecondDocument,
    /// A line is indented with a tab.
    Tab,
    /// A value has a tag, although the caller accepts none.
    Tag,
    /// Brackets are nested too deeply.
    TooDeep,
    /// The text has too many values or levels.
    TooLarge,
    /// The aliases expand to too many values.
    TooLargeWithAliases,
    /// The text ends inside brackets.
    UnclosedBracket,
    /// The text ends inside quotes.
    UnclosedQuote,
    /// An alias names no earlier anchor.
    UndefinedAnchor,
    /// A backslash in double quotes starts no escape sequence.
    UnknownEscape,
    /// Any other error, with the message of the YAML library.
    Other(String),
}

impl YamlErrorKind {
    /// Describes the error. `document` says what the text is, such as `scenario`.
    #[must_use]
    pub fn message(&self, document: &str) -> String {
        match self {
            Self::CodeFence => format!("a Markdown code fence is not allowed in a {document}"),
            Self::Directive => "this directive is not supported".into(),
            Self::DuplicateKey(key) => {
                format!("`{}` is set twice", key.as_deref().unwrap_or("this key"))
            }
            Self::EarlierUnclosedQuote => "a quote opened on an earlier line is not closed".into(),
            Self::InvalidKey => "invalid key".into(),
            Self::KeyInOpenBracket(_) => "unexpected key: an earlier bracket is still open".into(),
            Self::MisalignedEntry => "this line's indentation does not match the list above".into(),
            Self::MisplacedEntry => "a list entry is not allowed here".into(),
            Self::MisplacedKey => "a key is not allowed here".into(),
            Self::RecursiveAlias => "this alias refers to itself".into(),
            Self::ReservedCharacter => "a value cannot start with this character".into(),
            Self::SecondColon => "unexpected second `:` on this line".into(),
            Self::SecondDocument => "a second YAML document starts here".into(),
            Self::Tab => "tabs cannot be used for indentation".into(),
            Self::Tag => "tags are not supported".into(),
            Self::TooDeep => format!("the {document} is nested too deeply"),
            Self::TooLarge => format!("the {document} is too large"),
            Self::TooLargeWithAliases => {
                format!("the {document} is too large once its YAML aliases are expanded")
            }
            Self::UnclosedBracket => "this bracket is never closed".into(),
            Self::UnclosedQuote => "this quote is never closed".into(),
            Self::UndefinedAnchor => "this alias refers to an undefined anchor".into(),
            Self::UnknownEscape => "this string contains an unknown escape sequence".into(),
            Self::Other(message) => format!("this is not valid YAML: {message}"),
        }
    }

    /// Suggests a fix, unless that depends on what the text is, as for [`Self::SecondDocument`] and [`Self::Other`].
    #[must_use]
    pub fn help(&self) -> Option<String> {
        let help = match self {
            Self::CodeFence => {
                "remove the lines with three backticks, which were probably copied from a Markdown page"
            }
            Self::Directive => "remove the line that starts with `%`",
            Self::DuplicateKey(_) => "keys must be unique: remove this one or the earlier one",
            Self::EarlierUnclosedQuote => "close it on the line where it starts",
            Self::InvalidKey => "a key must be a plain word, as in `key: value`",
            Self::KeyInOpenBracket(Some((bracket, line))) => {
                return Some(format!("close the `{bracket}` on line {line}"));
            }
            Self::KeyInOpenBracket(None) => "close the bracket that was opened earlier",
            Self::MisalignedEntry => {
                "align the keys of a list entry with its first key, after the `-`; align anything after \
                 the list with the list's own key"
            }
            Self::MisplacedEntry => "each list entry must start with `- ` on a new line",
            Self::MisplacedKey => {
                "keys of the same block must start in the same column; is this line, or the one \
                 above, indented too far?"
            }
            Self::RecursiveAlias => "write the value out in full",
            Self::ReservedCharacter => "put the value in quotes",
            Self::SecondColon => "put a value that contains `: ` in quotes",
            Self::Tab => "indent with spaces",
            Self::Tag => "remove the word that starts with `!`, or put it in quotes",
            Self::TooDeep => "the limit is 64 levels",
            Self::TooLarge | Self::TooLargeWithAliases => {
                "the limits are 20_000 values and 64 levels"
            }
            Self::UnclosedBracket => "close it with `]` or `}`",
            Self::UnclosedQuote => "close it on the same line",
            Self::UndefinedAnchor => "define the anchor earlier in the file with `&name`",
            Self::UnknownEscape => {
                "in double quotes write \\\\ for a backslash, or use single quotes"
            }
            Self::SecondDocument | Self::Other(_) => return None,
        };
        Some(help.into())
    }
}
