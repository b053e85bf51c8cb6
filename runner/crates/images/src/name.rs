//! Image names, in the short form that Docker prints.

use std::fmt;

use crate::digest;

#[derive(PartialEq)]
pub(crate) struct Name {
    pub(crate) repository: String,
    /// A tag or a digest. A digest takes precedence in a name that has both.
    pub(crate) version: String,
}

impl Name {
    pub(crate) fn parse(text: &str) -> Option<Self> {
        let (text, pin) =
            text.split_once('@').map_or((text, None), |(text, pin)| (text, Some(pin)));
        let (repository, tag) =
            text.rsplit_once(':').filter(|(_, tag)| !tag.contains('/')).unwrap_or((text, "latest"));
        let is_word = |word: &str| {
            !word.is_empty()
                && !word.starts_with(['-', '.'])
                && word.chars().all(|c| c.is_ascii_alphanumeric() || "._-".contains(c))
        };
        if !text.split(['/', ':']).all(is_word) || !pin.is_none_or(digest::is_valid) {
            return None;
        }
        let repository = ["index.docker.io/", "docker.io/", "library/"]
            .iter()
            .fold(repository, |name, prefix| name.strip_prefix(prefix).unwrap_or(name));
        Some(Self { repository: repository.to_owned(), version: pin.unwrap_or(tag).to_owned() })
    }

    /// Whether a file or folder with this name, without its extension, is called after the image.
    pub(crate) fn matches_file(&self, stem: &str) -> bool {
        stem == conventional(self)
            || self.version == "latest" && stem == conventional(&self.repository)
            // A digest identifies the image, whichever registry and tag precede it.
            || self.is_pinned() && stem.ends_with(&format!("_{}", conventional(&self.version)))
    }

    pub(crate) fn is_pinned(&self) -> bool {
        self.version.contains(':')
    }
}

impl fmt::Display for Name {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let separator = if self.is_pinned() { '@' } else { ':' };
        write!(f, "{}{separator}{}", self.repository, self.version)
    }
}

/// The conventional file name for an image or repository, without an extension.
pub(crate) fn conventional(name: &impl ToString) -> String {
    name.to_string().replace(['/', ':', '@'], "_")
}

/// The part of a file name before an archive's extension, if it has one.
pub(crate) fn archive_stem(name: &str) -> Option<&str> {
    [".tar", ".tar.gz", ".tgz", ".tar.zst", ".tzst", ".tar.xz", ".tar.bz2"]
        .iter()
        .find_map(|extension| name.strip_suffix(extension))
}

/// If an image is pinned by its digest, returns the file in which it is found, and the name to give to `docker save`.
///
/// Docker's classic store saves neither a name nor the registry's digest for such an image (`parseNames` in Moby's
/// `daemon/internal/image/tarexport/save.go`), so only the name of its file identifies it.
#[must_use]
pub fn pinned_archive(reference: &str) -> Option<(String, String)> {
    let name = Name::parse(reference).filter(Name::is_pinned)?;
    Some((conventional(&name) + ".tar", name.to_string()))
}

/// Whether a reference to an image is a path, and not a name.
#[must_use]
pub fn is_path(reference: &str) -> bool {
    reference.starts_with(['/', '.']) || archive_stem(reference).is_some()
}
