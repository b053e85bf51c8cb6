//! The former names of a protocol's properties, flaws, coverage points and settings, for migrating stored files.

/// What a name refers to.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum NameKind {
    /// A safety or liveness property.
    Property,
    /// A known bug that can be switched on.
    Flaw,
    /// A coverage point.
    Point,
    /// A key in a scenario, which for a protocol is a key of `config`.
    Setting,
}

/// A name, and the former name that it replaces.
///
/// ```
/// use sim_core::subject::Rename;
///
/// let rename = Rename::point("came_back", "restarted");
/// assert_eq!((rename.former, rename.current), ("came_back", "restarted"));
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Rename {
    /// What both names refer to.
    pub kind: NameKind,
    /// The name that stored files can contain.
    pub former: &'static str,
    /// The name that the code and the reports use.
    pub current: &'static str,
}

impl Rename {
    /// Renames a property.
    #[must_use]
    pub const fn property(former: &'static str, current: &'static str) -> Self {
        Self { kind: NameKind::Property, former, current }
    }

    /// Renames a flaw.
    #[must_use]
    pub const fn flaw(former: &'static str, current: &'static str) -> Self {
        Self { kind: NameKind::Flaw, former, current }
    }

    /// Renames a coverage point.
    #[must_use]
    pub const fn point(former: &'static str, current: &'static str) -> Self {
        Self { kind: NameKind::Point, former, current }
    }

    /// Renames a setting.
    #[must_use]
    pub const fn setting(former: &'static str, current: &'static str) -> Self {
        Self { kind: NameKind::Setting, former, current }
    }
}

/// The names that a protocol has replaced.
///
/// The table is only used to migrate stored scenarios and saved failures as they are read. The code, the reports and
/// new files use the current names.
///
/// ```
/// use sim_core::subject::{NameKind, Rename, Renames};
///
/// const RENAMES: Renames = Renames::new(&[Rename::property("no_circle", "no_deadlock")]);
///
/// assert!(RENAMES.entries().all(|rename| rename.kind == NameKind::Property));
/// ```
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug)]
pub struct Renames {
    own: &'static [Rename],
    embedded: Option<&'static Self>,
}

impl Renames {
    /// Nothing was renamed.
    pub const NONE: Self = Self::new(&[]);

    /// Creates a table. No former name may still be in use for something of the same kind.
    #[must_use]
    pub const fn new(own: &'static [Rename]) -> Self {
        Self { own, embedded: None }
    }

    /// Adds the renamed properties, flaws and coverage points of an embedded protocol.
    #[must_use]
    pub const fn embedding(self, embedded: &'static Self) -> Self {
        Self { embedded: Some(embedded), ..self }
    }

    /// Iterates over the entries, starting with the protocol's own.
    pub fn entries(self) -> impl Iterator<Item = &'static Rename> + Clone {
        let inherited = std::iter::successors(self.embedded, |table| table.embedded)
            .flat_map(|table| table.own)
            .filter(|rename| rename.kind != NameKind::Setting);
        self.own.iter().chain(inherited)
    }
}
