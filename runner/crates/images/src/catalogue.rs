//! Lists the images in an archive or layout, without reading their layers.

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::config::DockerConfig;
use crate::oci::{Descriptor, Index, Manifest, RootFs};
use crate::store::Store;
use crate::{ImageConfig, ImageError, digest, limits};

/// One image of a store. Its problems only matter if it is requested.
#[derive(Deserialize, Serialize)]
pub(crate) struct Candidate {
    pub(crate) labels: Labels,
    pub(crate) contents: Result<Contents, ImageError>,
}

/// What an image is known by.
#[derive(Clone, Default, Deserialize, Serialize)]
pub(crate) struct Labels {
    /// Full names, or bare tags.
    pub(crate) names: Vec<String>,
    /// The digests of its manifest and the indexes above it. Docker's own format has none.
    pub(crate) digests: Vec<String>,
    /// Whether it is built for a level of x86-64 above the baseline.
    pub(crate) specialised: bool,
}

#[derive(Deserialize, Serialize)]
pub(crate) enum Contents {
    Runnable(Box<Plan>),
    OtherPlatform(String),
}

/// Everything that is needed to unpack an image.
#[derive(Deserialize, Serialize)]
pub(crate) struct Plan {
    pub(crate) digest: String,
    pub(crate) config: ImageConfig,
    /// Each layer with its diff ID, which is its digest after decompression.
    pub(crate) layers: Vec<(Blob, String)>,
}

#[derive(Deserialize, Serialize)]
pub(crate) struct Blob {
    pub(crate) name: String,
    pub(crate) digest: Option<String>,
}

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct DockerManifest {
    config: String,
    repo_tags: Option<Vec<String>>,
    layers: Option<Vec<String>>,
}

#[derive(Deserialize)]
struct Configuration {
    os: String,
    architecture: String,
    rootfs: RootFs,
    config: Option<DockerConfig>,
}

pub(crate) fn read(store: &Store) -> Result<Vec<Candidate>, ImageError> {
    let (oci, docker) = (store.contains("index.json"), store.contains("manifest.json"));
    if store.contains(".dockerenv") || !(oci || docker) {
        return Err(ImageError::new(
            "it has no image manifest, so it is truncated or was written by `docker export`",
            "use `docker save` instead, or extract the files into a folder and give its path",
        ));
    }
    let mut candidates = if oci { read_index(store)? } else { Vec::new() };
    // Recent versions of Docker write both lists, and may leave an untagged image out of the index.
    if docker {
        let manifests: Vec<DockerManifest> =
            parse("manifest.json", &store.document("manifest.json")?)?;
        limits::MANIFESTS.check(manifests.len() as u64)?;
        for manifest in manifests {
            let labels =
                Labels { names: manifest.repo_tags.unwrap_or_default(), ..Labels::default() };
            let layers =
                manifest.layers.into_iter().flatten().map(|name| Blob { name, digest: None });
            let contents =
                configure(store, &Blob::named_by_digest(manifest.config), layers.collect());
            candidates.push(Candidate { labels, contents });
        }
    }
    Ok(candidates)
}

fn read_index(store: &Store) -> Result<Vec<Candidate>, ImageError> {
    let index: Index = parse("index.json", &store.document("index.json")?)?;
    let mut pending: Vec<_> =
        index.manifests.into_iter().flatten().map(|child| (child, Labels::default())).collect();
    let (mut candidates, mut visited) = (Vec::new(), 0);
    while let Some((descriptor, mut labels)) = pending.pop() {
        visited += 1;
        limits::MANIFESTS.check(visited + pending.len() as u64)?;
        if descriptor.annotation("vnd.docker.reference.type") == Some("attestation-manifest") {
            continue;
        }
        if labels.names.is_empty() {
            let name = NAME_ANNOTATIONS.iter().find_map(|key| descriptor.annotation(key));
            labels.names.extend(name.map(String::from));
        }
        labels.digests.push(descriptor.digest.clone());
        if let Some(platform) = &descriptor.platform {
            labels.specialised = !matches!(platform.variant.as_deref(), None | Some("" | "v1"));
        }
        let mut children = Vec::new();
        let contents = visit(store, &descriptor, &mut children).transpose();
        pending.extend(children.into_iter().map(|child| (child, labels.clone())));
        candidates.extend(contents.map(|contents| Candidate { labels, contents }));
    }
    Ok(candidates)
}

/// Returns the image that a descriptor refers to, if any. An index adds to `children` instead.
fn visit(
    store: &Store,
    descriptor: &Descriptor,
    children: &mut Vec<Descriptor>,
) -> Result<Option<Contents>, ImageError> {
    if let Some(platform) = &descriptor.platform {
        let platform = format!("{}/{}", platform.os, platform.architecture);
        if platform != PLATFORM {
            return Ok(Some(Contents::OtherPlatform(platform)));
        }
    }
    match descriptor.media_type.as_str() {
        "application/vnd.oci.image.index.v1+json"
        | "application/vnd.docker.distribution.manifest.list.v2+json" => {
            let (index, _) = Blob::described(store, descriptor)?.load::<Index>(store)?;
            children.extend(index.manifests.into_iter().flatten());
            Ok(None)
        }
        "application/vnd.oci.image.manifest.v1+json"
        | "application/vnd.docker.distribution.manifest.v2+json" => {
            let (manifest, _) = Blob::described(store, descriptor)?.load::<Manifest>(store)?;
            if !CONFIG_TYPES.contains(&manifest.config.media_type.as_str()) {
                return Ok(None);
            }
            let layers = manifest
                .layers
                .iter()
                .map(|layer| Blob::described(store, layer))
                .collect::<Result<_, _>>()?;
            configure(store, &Blob::described(store, &manifest.config)?, layers).map(Some)
        }
        _ => Ok(None),
    }
}

fn configure(store: &Store, config: &Blob, layers: Vec<Blob>) -> Result<Contents, ImageError> {
    let (Configuration { os, architecture, rootfs, config }, digest) = config.load(store)?;
    let platform = format!("{os}/{architecture}");
    if platform != PLATFORM {
        return Ok(Contents::OtherPlatform(platform));
    }
    limits::LAYERS.check(layers.len() as u64)?;
    if rootfs.kind != "layers" || rootfs.diff_ids.len() != layers.len() {
        return Err(ImageError::damaged("its manifest and configuration list different layers"));
    }
    let layers = layers.into_iter().zip(rootfs.diff_ids).collect();
    Ok(Contents::Runnable(Box::new(Plan {
        digest,
        config: config.unwrap_or_default().resolve(),
        layers,
    })))
}

impl Blob {
    fn described(store: &Store, descriptor: &Descriptor) -> Result<Self, ImageError> {
        let digest = descriptor.digest.clone();
        if !digest::is_valid(&digest) {
            return Err(ImageError::damaged(format!("{digest} is not a SHA-256 digest")));
        }
        let name = format!("blobs/{}", digest.replace(':', "/"));
        let (actual, expected) = (store.read(&name)?.limit(), descriptor.size);
        if actual != expected {
            return Err(ImageError::damaged(format!(
                "`{name}` has {actual} bytes instead of {expected}"
            )));
        }
        limits::BYTES.check(actual)?;
        Ok(Self { name, digest: Some(digest) })
    }

    /// Docker's format records a configuration's digest only in the name of its file.
    fn named_by_digest(name: String) -> Self {
        let hex = name.trim_end_matches(".json").rsplit(['/', ':']).next().unwrap_or_default();
        Self { digest: Some(format!("sha256:{hex}")).filter(|text| digest::is_valid(text)), name }
    }

    fn load<T: DeserializeOwned>(&self, store: &Store) -> Result<(T, String), ImageError> {
        let bytes = store.document(&self.name)?;
        let actual = digest::of(&bytes);
        if let Some(expected) = &self.digest {
            digest::verify("a manifest or configuration", &actual, expected)?;
        }
        Ok((parse(&self.name, &bytes)?, actual))
    }
}

fn parse<T: DeserializeOwned>(name: &str, bytes: &[u8]) -> Result<T, ImageError> {
    serde_json::from_slice(bytes)
        .map_err(|error| ImageError::damaged(format!("`{name}` is invalid: {error}")))
}

pub(crate) const PLATFORM: &str = "linux/amd64";
/// The annotations that can name an image. The first has the full name, where the second may only have the tag.
const NAME_ANNOTATIONS: [&str; 2] =
    ["io.containerd.image.name", "org.opencontainers.image.ref.name"];
const CONFIG_TYPES: [&str; 2] =
    ["application/vnd.oci.image.config.v1+json", "application/vnd.docker.container.image.v1+json"];
