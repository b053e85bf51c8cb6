//! An image that is ready to use.

use std::collections::BTreeMap;
use std::fmt;
use std::path::{self, Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};

use crate::cache::Cache;
use crate::entry::Listing;
use crate::lookup::{self, Found};
use crate::{Entry, ImageConfig, ImageError, folder, layer, name};

/// The configuration and files of a container image.
pub struct Image {
    digest: String,
    config: ImageConfig,
    listing: Listing,
}

#[derive(Eq, Ord, PartialEq, PartialOrd)]
struct Request {
    /// The name to look for in `path`, or `None` if that is the image itself.
    name: Option<String>,
    path: PathBuf,
    cache: Option<PathBuf>,
}

impl Image {
    /// Opens an image, and unpacks it unless the directory `cache` already has it.
    ///
    /// A `reference` that starts with `/` or `.`, or has an archive's extension, is the path of an OCI layout, an archive
    /// or a root folder, relative to the current directory. Anything else is a name, which is looked up in `folder`.
    /// Without a `cache`, the unpacked files are removed when the process ends.
    ///
    /// Within a process, the same arguments always return the same image, even if its source changes.
    ///
    /// # Errors
    ///
    /// Fails if the image is missing, ambiguous, damaged, too large or for another platform, or cannot be cached.
    pub fn open(
        reference: &str,
        folder: &Path,
        cache: Option<&Path>,
    ) -> Result<Arc<Self>, ImageError> {
        static OPENED: Mutex<BTreeMap<Request, Arc<Image>>> = Mutex::new(BTreeMap::new());
        let name = (!name::is_path(reference)).then(|| reference.to_owned());
        let path = absolute(if name.is_some() { folder } else { Path::new(reference) })?;
        let request = Request { name, path, cache: cache.map(absolute).transpose()? };
        let mut opened = OPENED.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(image) = opened.get(&request) {
            return Ok(Arc::clone(image));
        }
        let image = Self::load(&request).map_err(|error| ImageError {
            what: format!("cannot use the image `{reference}`: {}", error.what),
            ..error
        })?;
        Ok(Arc::clone(opened.entry(request).or_insert_with(|| Arc::new(image))))
    }

    /// The image ID, as `sha256:HEX`. For a plain folder, this is a digest of its entries and their contents.
    pub fn digest(&self) -> &str {
        &self.digest
    }

    /// How the image asks to be run.
    pub fn config(&self) -> &ImageConfig {
        &self.config
    }

    /// Everything except `/`, by absolute path without a trailing slash.
    ///
    /// The parent of every entry is a directory. Hard links are separate entries with the same contents.
    pub fn entries(&self) -> &BTreeMap<String, Entry> {
        &self.listing.entries
    }

    /// A phrase for each entry outside `/dev` that cannot be represented, such as "the named pipe `/run/log`".
    pub fn skipped(&self) -> &[String] {
        &self.listing.skipped
    }

    fn load(request: &Request) -> Result<Self, ImageError> {
        let cache = Cache::open(request.cache.as_deref())?;
        let found = match &request.name {
            Some(name) => lookup::by_name(name, &request.path, &cache)?,
            None => lookup::by_path(&request.path, &cache)?,
        };
        match found {
            Found::Folder(root) => {
                let (digest, listing) = folder::read(&root, &cache)?;
                Ok(Self { digest, config: ImageConfig::default(), listing })
            }
            Found::Image(mut source, plan) => {
                let listing = cache.unpacked(&plan.digest, |directory| {
                    layer::unpack(&*source.store(&cache)?, &plan, directory)
                })?;
                Ok(Self { digest: plan.digest, config: plan.config, listing })
            }
        }
    }
}

impl fmt::Debug for Image {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.digest)
    }
}

fn absolute(path: &Path) -> Result<PathBuf, ImageError> {
    path::absolute(Path::new(".").join(path)).map_err(|error| ImageError::unreadable(path, error))
}
