//! The documents of the [OCI image format](https://github.com/opencontainers/image-spec), with only the fields that we
//! read. The crate `oci-spec` has all of them, but takes longer to compile than any of our protocols.
//!
//! A list or map that may be absent is an `Option`, because tools that are written in Go give an empty one as `null`.

use std::collections::BTreeMap;

use serde::Deserialize;

/// A list of manifests and of further indexes.
#[derive(Deserialize)]
pub(crate) struct Index {
    pub(crate) manifests: Option<Vec<Descriptor>>,
}

/// The parts of an image for one platform.
#[derive(Deserialize)]
pub(crate) struct Manifest {
    pub(crate) config: Descriptor,
    pub(crate) layers: Vec<Descriptor>,
}

/// A reference to a blob.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Descriptor {
    pub(crate) media_type: String,
    pub(crate) digest: String,
    pub(crate) size: u64,
    pub(crate) platform: Option<Platform>,
    annotations: Option<BTreeMap<String, String>>,
}

impl Descriptor {
    pub(crate) fn annotation(&self, key: &str) -> Option<&str> {
        self.annotations.as_ref()?.get(key).map(String::as_str)
    }
}

#[derive(Deserialize)]
pub(crate) struct Platform {
    pub(crate) os: String,
    pub(crate) architecture: String,
    pub(crate) variant: Option<String>,
}

/// The layers of an image, by their digests after decompression.
#[derive(Deserialize)]
pub(crate) struct RootFs {
    #[serde(rename = "type")]
    pub(crate) kind: String,
    pub(crate) diff_ids: Vec<String>,
}
