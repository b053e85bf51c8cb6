//! Fills the volumes of a project, and mounts them in its containers.

use std::io::ErrorKind;
use std::path::Path;
use std::sync::Arc;

use sim_compose::{Mount, MountSource, Project, VolumePart};
use sim_core::NodeId;
use sim_linux::{ContainerRoot, FileTree};
use sim_os::{MountMode, Owner};
use sim_text::stamps;

use super::container::{Container, absolute_path};
use super::{ClusterLayout, ConfigError, LaunchPlanBuilder};

/// What the volumes of a project contain before its first start.
#[derive(Default)]
pub(super) struct InitialVolumes {
    /// By their indices in the project. A bind mount is left out unless it is shared, because its containers may only need parts.
    trees: Vec<Option<Arc<FileTree>>>,
    pub(super) warnings: Vec<String>,
}

impl InitialVolumes {
    pub(super) fn of(layout: &ClusterLayout<'_>) -> Result<Self, ConfigError> {
        let Some(project) = &layout.project else { return Ok(Self::default()) };
        let (mut trees, mut warnings) = (Vec::new(), Vec::new());
        for volume in &project.volumes {
            trees.push(match &volume.host_path {
                Some(path) if volume.is_shared => {
                    Some(read_bind(path, &mut warnings)?.unwrap_or_else(FileTree::empty))
                }
                Some(_) => None,
                None => Some(FileTree::empty()),
            });
        }
        let mut containers = Vec::new();
        // Docker copies from each image until the volume has a file, in the order in which it creates the containers.
        for service in project.start_order.iter().map(|index| &project.services[*index]) {
            let node = layout.node_called(&service.name).expect("each service has a node");
            let planner = LaunchPlanBuilder::new(node, layout)?;
            let Some((_, name, image)) = planner.open_own_image()? else { continue };
            let root = std::cell::LazyCell::new(|| {
                ContainerRoot::new(&name, &image, &layout.network, MountMode::Writable)
            });
            for (mount, part) in
                parts(&service.mounts).filter(|(_, it)| it.copies_image && it.path.is_empty())
            {
                if let Some(tree) = trees[part.index].as_mut().filter(|it| it.is_empty())
                    && let Some(files) = root.tree(&mount.target)
                {
                    *tree = files;
                }
            }
            let files = planner.config.files.keys().map(|path| absolute_path(path));
            let of_image =
                image.config().volumes.iter().map(|it| it.trim_end_matches('/').to_owned());
            containers.push((service, Vec::from_iter(of_image.chain(files))));
        }
        for (service, other_targets) in containers {
            let targets = service.mounts.iter().map(|it| &it.target).chain(&other_targets);
            let points =
                targets.filter_map(|target| shared_mount_point(project, &service.mounts, target));
            let sources = parts(&service.mounts).map(|(_, part)| (part.index, part.path.clone()));
            for (index, path) in sources.chain(points) {
                if trees[index].as_mut().is_some_and(|tree| !tree.ensure_entry(&path)) {
                    let what = format!(
                        "`{}` needs {path} in `{}`, where a file or a link is in the way",
                        service.name, project.volumes[index].name
                    );
                    return Err(error(what, "correct its mounts"));
                }
            }
        }
        let shared = Vec::from_iter(
            project.volumes.iter().filter(|it| it.is_shared).map(|it| format!("`{}`", it.name)),
        );
        if !shared.is_empty() {
            warnings.push(format!(
                "storage that services share is never full, wiped or corrupted: {}",
                shared.join(", ")
            ));
        }
        Ok(Self { trees: trees.into_iter().map(|it| it.map(Arc::new)).collect(), warnings })
    }
}

fn parts(mounts: &[Mount]) -> impl Iterator<Item = (&Mount, &VolumePart)> {
    mounts.iter().filter_map(|mount| Some((mount, mount.part.as_ref()?)))
}

/// If the nearest mount around `target` is shared, returns its volume and the path that `target` has there.
fn shared_mount_point(
    project: &Project,
    mounts: &[Mount],
    target: &str,
) -> Option<(usize, String)> {
    let inner = |mount: &Mount| target.strip_prefix(&mount.target).filter(|it| it.starts_with('/'));
    let (mount, inner) = mounts.iter().rev().find_map(|mount| Some((mount, inner(mount)?)))?;
    let part = mount.part.as_ref().filter(|it| project.volumes[it.index].is_shared)?;
    Some((part.index, part.path.clone() + inner))
}

/// Reads the source of a bind mount. Returns `None` if it does not exist, in which case Docker creates a directory.
fn read_bind(source: &Path, warnings: &mut Vec<String>) -> Result<Option<FileTree>, ConfigError> {
    // A sweep must not change what later runs see.
    let is_hidden = |path: &Path| path.ends_with(".git") || stamps::is_output(path);
    match FileTree::of_host(source, is_hidden) {
        Ok(tree) => Ok(Some(tree)),
        Err(cause) if cause.kind() == ErrorKind::NotFound => {
            warnings.push(format!(
                "{} does not exist, so a volume replaces its bind mount",
                source.display()
            ));
            Ok(None)
        }
        Err(cause) => {
            let what = format!("{} cannot be mounted: {cause}", source.display());
            let fix = match cause.kind() {
                ErrorKind::PermissionDenied => {
                    "let this user read it, or move it out of the mounted folder"
                }
                _ => "mount only the files that the service needs",
            };
            Err(error(what, fix))
        }
    }
}

fn error(what: String, fix: &str) -> ConfigError {
    ConfigError::new(NodeId(0), "compose", what, fix)
}

impl LaunchPlanBuilder<'_> {
    /// Applies the mounts of a service, and the volumes that its image declares.
    pub(super) fn mount_all(
        &self,
        container: &mut Container,
        mounts: &[Mount],
    ) -> Result<(), ConfigError> {
        let image = container.image.clone();
        let is_hidden = |target: &&str| {
            mounts.iter().all(|it| it.target != *target)
                && mounts.iter().any(|it| Path::new(target).starts_with(&it.target))
        };
        // The image's other volumes are already in place.
        let hidden =
            image.config().volumes.iter().map(|it| it.trim_end_matches('/')).filter(is_hidden);
        let mut hidden =
            Vec::from_iter(hidden.filter_map(|it| Some((it, container.root.tree(it)?))));
        hidden.sort_by_key(|(target, _)| *target);
        let mut hidden = hidden.into_iter().peekable();
        for mount in mounts.iter().map(Some).chain([None]) {
            while let Some((target, tree)) =
                hidden.next_if(|it| mount.is_none_or(|mount| it.0 < mount.target.as_str()))
            {
                container.root.add_tree(target, &tree, None);
                container.root.set_mode(target, MountMode::Writable);
                self.keep_visible(container, target);
            }
            mount.map_or(Ok(()), |mount| self.mount(container, mount))?;
        }
        Ok(())
    }

    fn mount(&self, container: &mut Container, mount: &Mount) -> Result<(), ConfigError> {
        let (owner, target) = (container.owner(), &mount.target);
        let (root, trees) = (&mut container.root, &self.layout.volumes.trees);
        let filled =
            mount.part.as_ref().and_then(|part| Some((part, trees.get(part.index)?.as_ref()?)));
        let mut is_shared = false;
        match (&mount.source, filled) {
            (_, Some((part, tree))) => {
                let volume =
                    &self.layout.project.as_ref().expect("a project has the mount").volumes
                        [part.index];
                let owner = volume.host_path.as_ref().map(|_| owner);
                // Even for a shared volume, the container's own entries are where its test commands and users are looked up.
                root.add_tree(target, &tree.part(&part.path), owner);
                is_shared = volume.is_shared;
                if is_shared {
                    let number = u16::try_from(part.index).expect("a project has fewer volumes");
                    root.add_shared(
                        target,
                        (number, &part.path),
                        (tree, owner),
                        mount.is_read_only,
                    );
                }
            }
            (MountSource::Memory, None) => root.add_memory(target),
            (MountSource::Volume, None) => root.add_directory(target, Owner::ROOT),
            (MountSource::Text(text), None) => root.add_text(target, text.clone(), owner),
            (MountSource::Bind(source), None) => {
                match read_bind(source, &mut container.warnings)? {
                    Some(tree) => root.add_tree(target, &tree, Some(owner)),
                    None => root.add_directory(target, owner),
                }
            }
        }
        if mount.source != MountSource::Memory {
            root.set_mode(
                target,
                if mount.is_read_only { MountMode::ReadOnly } else { MountMode::Writable },
            );
        }
        if !is_shared {
            self.keep_visible(container, target);
        }
        Ok(())
    }

    /// Keeps a shared volume from hiding the container's own entry at `target`.
    pub(super) fn keep_visible(&self, container: &mut Container, target: &str) {
        if let Some((project, service)) =
            self.layout.project.as_ref().zip(self.layout.service(self.node))
            && shared_mount_point(project, &service.mounts, target).is_some()
        {
            container.root.keep_private(target);
        }
    }
}
