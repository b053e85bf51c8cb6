//! Finds the storage behind the mounts of all services, and which of it they share.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use crate::context::Context;
use crate::definition::Definition;
use crate::item::Item;
use crate::{Diagnostic, Mount, MountSource, Service, mounts};

/// Storage that outlasts a container: a volume, or a file or folder of the host that no other bind mount contains.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Volume {
    /// The name of the volume, or the path on the host.
    pub name: String,
    /// The path on the host, as in [`MountSource::Bind`], unless it is a volume.
    pub host_path: Option<PathBuf>,
    /// Whether files of it can be written through one mount and seen through another, in any service.
    pub is_shared: bool,
}

/// The part of a [`Volume`] that a mount shows.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct VolumePart {
    /// The index in [`Project::volumes`](crate::Project::volumes).
    pub index: usize,
    /// The path within the volume. It is empty for the root, and otherwise starts with a slash.
    pub path: String,
    /// Whether the image's files at the mount's target are copied into the volume if that is empty.
    pub copies_image: bool,
}

/// A mount, with the storage behind it and the item that requested it.
#[derive(Clone)]
pub(crate) struct Claim {
    pub(crate) mount: Mount,
    pub(crate) storage: Option<Storage>,
    pub(crate) item: Item,
}

/// A path in a volume, or on the host if there is no volume.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Storage {
    pub(crate) volume: Option<String>,
    pub(crate) path: PathBuf,
}

impl Storage {
    fn contains(&self, other: &Self) -> bool {
        self.volume == other.volume && other.path.starts_with(&self.path)
    }
}

/// Sets the mounts of all services, and returns their volumes. `order` lists each service after those whose volumes it inherits.
pub(crate) fn assign_mounts(
    cx: &mut Context,
    root: &Item,
    definitions: &[Definition],
    order: &[usize],
    services: &mut [Service],
) -> Result<Vec<Volume>, Diagnostic> {
    let mut all = Vec::new();
    for &index in order {
        let definition = &definitions[index];
        let claims = [inherited(definition, &all)?, mounts::read(cx, root, definition)?];
        // A later mount replaces an earlier one with the same target.
        let claims: BTreeMap<_, _> =
            claims.into_iter().flatten().map(|claim| (claim.mount.target.clone(), claim)).collect();
        all.extend(claims.into_values().map(|claim| (definition.name.as_str(), claim)));
    }
    let volumes = find_volumes(cx, &mut all)?;
    let mut by_name: BTreeMap<_, _> = services.iter_mut().map(|it| (it.name.clone(), it)).collect();
    for (name, claim) in all {
        by_name.get_mut(name).expect("each definition has a service").mounts.push(claim.mount);
    }
    Ok(volumes)
}

fn inherited(definition: &Definition, earlier: &[(&str, Claim)]) -> Result<Vec<Claim>, Diagnostic> {
    let mut claims = Vec::new();
    for item in definition.items("volumes_from")? {
        let text = item.text()?;
        let (name, "ro" | "rw") = text.split_once(':').unwrap_or((text, "rw")) else {
            return Err(item.expected("`SERVICE` or `SERVICE:ro`"));
        };
        for (_, claim) in
            earlier.iter().filter(|(owner, claim)| *owner == name && claim.storage.is_some())
        {
            let mut claim = Claim { item: item.clone(), ..claim.clone() };
            claim.mount.is_read_only |= text.ends_with(":ro");
            claims.push(claim);
        }
    }
    Ok(claims)
}

/// Returns the volumes, and sets the part of each mount that has storage.
fn find_volumes(cx: &mut Context, claims: &mut [(&str, Claim)]) -> Result<Vec<Volume>, Diagnostic> {
    let targets =
        claims.iter().map(|(service, claim)| (*service, claim.mount.target.clone().into()));
    let targets = Targets::from_iter(targets);
    let mut sorted: Vec<_> = claims
        .iter_mut()
        .filter_map(|(service, claim)| Some((claim.storage.clone()?, *service, claim)))
        .collect();
    // Everything that a folder contains then follows it directly.
    sorted.sort_by(|one, other| one.0.cmp(&other.0));
    let (mut volumes, mut rest) = (Vec::new(), &mut sorted[..]);
    while let Some((storage, _, first)) = rest.first() {
        if volumes.len() == MAX_VOLUMES {
            let what = format!("the project has more than {MAX_VOLUMES} volumes and bind mounts");
            return Err(first.item.at.diagnostic(what, "mount folders instead of single files"));
        }
        let (whole, name, host_path) = match &first.mount.source {
            MountSource::Bind(path) => {
                (storage.clone(), path.display().to_string(), Some(path.clone()))
            }
            _ => {
                let whole = Storage { path: "/".into(), ..storage.clone() };
                (whole, storage.volume.clone().unwrap_or_default(), None)
            }
        };
        let length = rest.iter().take_while(|(storage, ..)| whole.contains(storage)).count();
        let (group, later) = rest.split_at_mut(length);
        for (storage, _, claim) in group.iter_mut() {
            let inner = storage.path.components().skip(whole.path.components().count());
            let path = inner.map(|name| format!("/{}", name.as_os_str().display())).collect();
            let is_empty = claim.item.get("volume.nocopy").map(Item::boolean).transpose()?;
            let copies_image =
                host_path.is_none() && is_empty != Some(true) && !has_nocopy(&claim.item);
            claim.mount.part = Some(VolumePart { index: volumes.len(), path, copies_image });
        }
        volumes.push(Volume { name, host_path, is_shared: is_shared(cx, group, &targets) });
        rest = later;
    }
    Ok(volumes)
}

/// Whether a mount in the short syntax has the option `nocopy`.
fn has_nocopy(item: &Item) -> bool {
    let options = item.text().ok().and_then(|text| text.splitn(3, ':').nth(2));
    options.is_some_and(|options| options.split(',').any(|option| option == "nocopy"))
}

/// The service and the target of each mount.
type Targets<'a> = BTreeSet<(&'a str, PathBuf)>;

/// Whether one mount can write what another shows. `group` is sorted by storage.
fn is_shared<'a>(
    cx: &mut Context,
    group: &[(Storage, &'a str, &mut Claim)],
    targets: &Targets<'a>,
) -> bool {
    for (index, (outer, service, claim)) in group.iter().enumerate() {
        let inside = group[index + 1..].iter().take_while(|(inner, ..)| outer.contains(inner));
        for (inner, other_service, other) in inside {
            // With `.:/app` and `./data:/app/data`, the second mount covers the only other way to its files.
            let is_covered = || {
                let path = inner.path.strip_prefix(&outer.path).expect("the outer one contains it");
                let mut folders = path.ancestors().filter(|it| *it != Path::new(""));
                let target = Path::new(&claim.mount.target);
                folders.any(|it| targets.contains(&(*service, target.join(it))))
            };
            let can_change = !claim.mount.is_read_only || !other.mount.is_read_only;
            if can_change && (service != other_service || !is_covered()) {
                report_unprotected(cx, group);
                return true;
            }
        }
    }
    false
}

/// A machine knows a shared file by its inode, so it cannot tell through which mount a program has opened it.
fn report_unprotected(cx: &mut Context, group: &[(Storage, &str, &mut Claim)]) {
    let with_mode =
        |is_read_only| group.iter().filter(move |it| it.2.mount.is_read_only == is_read_only);
    for (storage, service, claim) in with_mode(true) {
        let mut writable = with_mode(false).filter(|(_, owner, _)| owner == service);
        if writable.any(|(other, ..)| other.contains(storage) || storage.contains(other)) {
            return cx
                .ignore(&claim.item.at, "`ro` on files that the service also mounts as writable");
        }
    }
}

/// A volume's number must fit into that of an inode. The limit on the size of a file allows about as many.
const MAX_VOLUMES: usize = 20_000;
