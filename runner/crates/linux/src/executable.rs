//! Works out how to run a program from the host inside a guest, including the command that starts it and the files that
//! it needs.

use std::fs::{self, File};
use std::io::Read as _;
use std::path::{Component, Path, PathBuf};

use sim_os::ReadOnlyImage as _;

use crate::container::{ContainerUser, ProcessSettings};
use crate::image::{APP, HOME, HostFileSystemView, LookupLog, names_in};
use crate::loader::{interpreter_line, is_x86_64};
use crate::tracee::Tracee;

/// The host paths that every guest can read, if they exist.
const SYSTEM: [&str; 8] =
    ["usr", "bin", "sbin", "lib", "lib64", "etc/ld.so.cache", "etc/alternatives", "nix/store"];

/// The files and directories that a guest may read under the installation prefix of its interpreter or server. A Python
/// virtual environment is an example of such a prefix.
const PREFIX_ENTRIES: [&str; 7] = ["bin", "lib", "lib64", "share", "conf", "release", "pyvenv.cfg"];

const PATH: &str = "/usr/local/bin:/usr/bin:/bin";

/// The line with which a client declares that it does not rely on the time or on random numbers while it loads.
const PRESTART: &[u8] = b"# sim: prestart";

/// Describes how to run programs in an interpreted language, and which files they need.
struct LanguageRuntime {
    /// The file extensions of programs and modules.
    extensions: &'static [&'static str],
    /// The command used to run a script that has no `#!` line. A script whose `#!` line names this command is also
    /// recognised as this language.
    command: &'static [&'static str],
    /// Additional files and directories that the program needs from its package.
    includes: &'static [&'static str],
    /// The name of the manifest file that marks a package's root directory. The root may be an ancestor of the
    /// directory that contains the program.
    manifest: Option<&'static str>,
}

const LANGUAGES: [LanguageRuntime; 4] = [
    LanguageRuntime { extensions: &["py"], command: &["python3"], includes: &[], manifest: None },
    LanguageRuntime {
        extensions: &["js", "mjs", "cjs"],
        command: &["node"],
        includes: &["node_modules", "package.json"],
        manifest: Some("package.json"),
    },
    LanguageRuntime { extensions: &["rb"], command: &["ruby"], includes: &[], manifest: None },
    LanguageRuntime {
        extensions: &["jar"],
        command: &["java", "-jar"],
        includes: &[],
        manifest: None,
    },
];

/// A Linux executable or a script, which any number of guests can run.
#[derive(Clone, Debug)]
pub struct Executable {
    command: Vec<String>,
    /// The guest's `PATH`.
    search_path: String,
    image: HostFileSystemView,
    pub(crate) is_python: bool,
    /// Whether the source has the line [`PRESTART`].
    pub(crate) allows_prestart: bool,
    /// Set if the program is in a container's image rather than on the host.
    pub(crate) container: Option<ProcessSettings>,
}

impl Executable {
    /// Returns whether a file looks like a Linux executable or a script, judging by its name and contents.
    #[must_use]
    pub fn recognises(path: &Path, contents: &[u8]) -> bool {
        contents.starts_with(b"\x7fELF")
            || contents.starts_with(b"#!")
            || language_of(path).is_some()
    }

    /// Prepares to run the file at `path`, whose bytes are `contents`.
    ///
    /// # Errors
    ///
    /// Returns an error if the file cannot be run. The message has the form `problem; suggested fix`.
    pub fn new(path: &Path, contents: &[u8]) -> Result<Self, String> {
        let real = path.canonicalize().map_err(|error| format!("{error}; check the path"))?;
        let mut language = language_of(&real);
        let mut launcher = Vec::new();
        let interpreter =
            match (interpreter_line(contents), language) {
                (Some(line), _) => Some(line),
                _ if is_x86_64(contents) => None,
                (None, Some(language)) => {
                    let words = std::iter::once(&"/usr/bin/env").chain(language.command);
                    launcher.extend(words.map(|word| word.to_string()));
                    Some(launcher.clone())
                }
                (None, None) => return Err(
                    "it is not an executable for x86-64; rebuild it, or give a script a `#!` line"
                        .into(),
                ),
            };
        let mut installed = None;
        let mut search_path = PATH.to_owned();
        if let Some(line) = interpreter {
            let file = find_interpreter(&line)?;
            let runs = |it: &&LanguageRuntime| {
                file.file_name()
                    .is_some_and(|name| name.to_string_lossy().starts_with(it.command[0]))
            };
            language = language.or_else(|| LANGUAGES.iter().find(runs));
            if let Some(directory) = file.parent().and_then(Path::to_str) {
                search_path = format!("{directory}:{PATH}");
            }
            installed = Some(file);
        }
        let (folder, program) = package(path, &real, language.and_then(|it| it.manifest))?;
        let command = [launcher, vec![format!("/{APP}/{program}")]].concat();
        let image = HostFileSystemView {
            system: system_files(installed),
            folder,
            program,
            included: language.iter().flat_map(|it| it.includes).map(|it| it.to_string()).collect(),
            extensions: language.map_or(&[], |language| language.extensions),
            ..HostFileSystemView::default()
        };
        Tracee::try_spawn().map_err(|failure| failure.to_string())?;
        let is_python = image.extensions.contains(&"py");
        let mut lines = contents.split(|byte| *byte == b'\n');
        let allows_prestart = is_python && lines.any(|line| line.trim_ascii() == PRESTART);
        Ok(Self { command, search_path, image, is_python, allows_prestart, container: None })
    }

    /// Finds an installed program in `directories` or on the `PATH`. The program has the same path in the guest as on
    /// the host, and its directory is added to the guest's `PATH`.
    #[must_use]
    pub fn installed(name: &str, directories: &[PathBuf]) -> Option<Self> {
        let directories: Vec<PathBuf> =
            directories.iter().filter_map(|it| it.canonicalize().ok()).collect();
        let file = if name.contains('/') {
            let written = Path::new(name);
            // Canonicalise only the directory and keep the file name as given. The file may be a symbolic link to a
            // program whose behaviour depends on the name it is invoked with.
            Some(written.parent()?.canonicalize().ok()?.join(written.file_name()?))
                .filter(|it| it.is_file())?
        } else {
            // Also search `/usr/sbin`, where Debian installs some servers, because it is not on an ordinary user's
            // `PATH`.
            let all =
                directories.iter().cloned().chain(host_search_path()).chain(["/usr/sbin".into()]);
            all.map(|directory| directory.join(name)).find(|it| it.is_file())?
        };
        let own = directories.iter().map(PathBuf::as_path).chain(file.parent());
        let search_path = own.filter_map(Path::to_str).chain([PATH]).collect::<Vec<_>>().join(":");
        let command = vec![file.to_str()?.to_owned()];
        let mut system = system_files(Some(file));
        system.extend(directories.iter().flat_map(|it| prefix_of(it).chain([guest_path(it)])));
        Some(Self {
            command,
            search_path,
            image: HostFileSystemView { system, ..HostFileSystemView::default() },
            is_python: false,
            allows_prestart: false,
            container: None,
        })
    }

    /// Prepares one of the user's programs for a machine on which `/app` shows the folder `project`. If the program is outside that
    /// folder, its files are added to those of the project.
    ///
    /// # Errors
    ///
    /// Fails if the project has another file at the program's path. The message has the form `problem; suggested fix`.
    pub fn join_project(&mut self, project: &Path) -> Result<(), String> {
        let image = &mut self.image;
        let real = image.folder.canonicalize().ok().zip(project.canonicalize().ok());
        if let Some(inner) = real.as_ref().and_then(|(own, project)| own.strip_prefix(project).ok())
        {
            let moved = |path: &mut String| *path = guest_path(&inner.join(&*path));
            image.included.iter_mut().chain([&mut image.program]).for_each(moved);
            *self.command.last_mut().expect("the command ends with the program") =
                format!("/{APP}/{}", image.program);
        } else {
            let is_free = |name: &str| project.join(name).symlink_metadata().is_err();
            if !is_free(&image.program) {
                return Err(format!(
                    "the test's folder has another {}; rename one of them",
                    image.program
                ));
            }
            let names = image.list(APP).into_iter().filter(|name| is_free(name));
            let names = names.chain([image.program.clone()]);
            image.mounts = names.map(|name| (name, image.folder.clone())).collect();
            image.mounts.sort();
        }
        image.folder = project.into();
        Ok(())
    }

    /// Names a program in a container, which is only looked up when it starts. It gets no default variables.
    #[must_use]
    pub fn in_container(name: String, user: ContainerUser, directory: String) -> Self {
        Self {
            command: vec![name],
            search_path: String::new(),
            image: HostFileSystemView::default(),
            is_python: false,
            allows_prestart: false,
            container: Some(ProcessSettings { user, directory }),
        }
    }

    /// Whether the program is in a container's image rather than on the host.
    #[must_use]
    pub const fn is_in_container(&self) -> bool {
        self.container.is_some()
    }

    /// The path of the file that is executed. For an installed program, this is also its path on the host.
    #[must_use]
    pub fn path(&self) -> &str {
        &self.command[0]
    }

    /// Returns an `Executable` for `/bin/sh` that has the same files and `PATH` as this program. The shell runs its
    /// first argument as a script and stops at the first error.
    #[must_use]
    pub fn shell(&self) -> Self {
        Self { command: vec!["/bin/sh".into(), "-ec".into()], ..self.clone() }
    }

    /// Returns this program with its standard input redirected from a file in the guest.
    #[must_use]
    pub fn with_input(&self, path: &str) -> Self {
        let mut shell = self.shell();
        shell.command.extend([r#"exec "$@" <"$0""#.into(), path.into()]);
        shell.command.extend_from_slice(&self.command);
        shell
    }

    /// Builds the image of host files that the guest can read. It contains the files that the program needs, plus
    /// `paths`. An absolute path appears at the same location in the guest, and a relative path is resolved from the
    /// program's folder, which an installed program does not have.
    ///
    /// # Errors
    ///
    /// Returns an error if a path is invalid. The message has the form `problem; suggested fix`.
    pub fn image(&self, paths: &[String]) -> Result<HostFileSystemView, String> {
        let mut image = HostFileSystemView { log: LookupLog::default(), ..self.image.clone() };
        for written in paths {
            let path = &Path::new(&image.program).with_file_name("").join(written);
            let wrong = |why: &str| format!("`{written}`, which `config.image` lists, {why}");
            let target = image.folder.join(path).canonicalize().map_err(|error| {
                wrong(&format!(
                    "cannot be read ({error}); a relative path starts in the program's folder"
                ))
            })?;
            if path.components().any(|component| component == Component::ParentDir) {
                return Err(wrong("contains `..`; write an absolute path"));
            }
            if path.is_relative() {
                image.included.push(guest_path(path));
                continue;
            }
            for root in [guest_path(path), guest_path(&target)] {
                let top = root.split('/').next().unwrap_or_default();
                if ["", "dev", "proc", "sys", APP, HOME].contains(&top) || root == "tmp" {
                    return Err(wrong("is provided by the simulation; list other paths"));
                }
                image.system.push(root);
            }
        }
        Ok(image)
    }

    /// Returns the command line that starts the program in the guest.
    pub(crate) fn command(&self) -> &[String] {
        &self.command
    }

    /// Returns the guest's environment, which consists of `variables` and the default variables that they do not
    /// override.
    pub(crate) fn environment(&self, variables: &[String]) -> Vec<String> {
        if self.is_in_container() {
            return variables.into();
        }
        let defaults = [
            format!("PATH={}", self.search_path),
            format!("HOME=/{HOME}"),
            format!("PWD=/{HOME}"),
            "LANG=C.UTF-8".into(),
            "TZ=UTC".into(),
            // Stop the JVM from creating the memory-mapped file that it shares with monitoring tools.
            "JAVA_TOOL_OPTIONS=-XX:-UsePerfData".into(),
        ];
        let name = |variable: &str| variable.split('=').next().map(String::from);
        let is_kept = |default: &String| variables.iter().all(|it| name(it) != name(default));
        defaults.into_iter().filter(is_kept).chain(variables.iter().cloned()).collect()
    }
}

/// Returns what the programs of any language need from their package, including its hidden files.
pub(crate) fn language_includes() -> impl Iterator<Item = String> {
    LANGUAGES.iter().flat_map(|it| it.includes).map(|it| it.to_string())
}

fn language_of(path: &Path) -> Option<&'static LanguageRuntime> {
    let extension = path.extension()?.to_str()?;
    LANGUAGES.iter().find(|language| language.extensions.contains(&extension))
}

/// Returns the folder to mount as `/app`, and the program's path within that folder. `written` is the program's path as
/// the user gave it, and `real` is the canonical form of that path.
fn package(
    written: &Path,
    real: &Path,
    manifest: Option<&str>,
) -> Result<(PathBuf, String), String> {
    let mut folders = real.ancestors().skip(1);
    let own = folders.clone().next().unwrap_or(real);
    let root = manifest.and_then(|manifest| folders.find(|folder| folder.join(manifest).is_file()));
    let root = root.unwrap_or(own);
    let program = real.strip_prefix(root).ok().and_then(Path::to_str);
    let program = program.ok_or("its name is not UTF-8; rename it")?;
    let written: PathBuf = Path::new(".").join(written).components().collect();
    let is_root = |folder: &&Path| folder.canonicalize().is_ok_and(|folder| folder == root);
    Ok((written.ancestors().find(is_root).unwrap_or(root).into(), program.into()))
}

/// Finds the host executable that a `#!` line refers to.
fn find_interpreter(line: &[String]) -> Result<PathBuf, String> {
    let direct = Path::new(&line[0]);
    if !direct.is_file() {
        return Err(format!("its interpreter {direct:?} does not exist; correct its first line"));
    }
    let mut words = line[1..].iter().flat_map(|argument| argument.split_whitespace());
    let name = words.find(|word| !word.starts_with('-') && !word.contains('='));
    let Some(name) = name.filter(|_| direct.ends_with("env")) else { return Ok(direct.into()) };
    // Only accept native executables, because a wrapper script may depend on files that the guest cannot see.
    let is_native = |file: &PathBuf| {
        let mut head = [0; 64];
        File::open(file).and_then(|mut file| file.read_exact(&mut head)).is_ok() && is_x86_64(&head)
    };
    host_search_path().map(|directory| directory.join(name)).find(is_native).ok_or_else(|| {
        format!("there is no executable `{name}` on the PATH, other than scripts; install it")
    })
}

/// Returns the directories in the host's `PATH`, skipping relative paths. It also skips the `shims` of version managers such
/// as pyenv, rbenv and asdf, which need their manager's files.
fn host_search_path() -> impl Iterator<Item = PathBuf> {
    let search_path = std::env::var_os("PATH").unwrap_or_else(|| PATH.into());
    let directories: Vec<PathBuf> = std::env::split_paths(&search_path).collect();
    directories
        .into_iter()
        .filter(|directory| directory.is_absolute() && !directory.ends_with("shims"))
}

/// Returns the system paths on the host that a guest may read. If `installed` names an interpreter or installed
/// program, its files are included too.
fn system_files(installed: Option<PathBuf>) -> Vec<String> {
    let mut system: Vec<String> = SYSTEM.map(String::from).into();
    // Include Java's configuration, which Debian keeps in `/etc`. Java does not start without it.
    let java = names_in(Path::new("/etc")).filter(|name| name.starts_with("java"));
    system.extend(java.map(|name| format!("etc/{name}")));
    system.extend(installed.into_iter().flat_map(installation));
    system.retain(|root| Path::new("/").join(root).symlink_metadata().is_ok());
    system
}

/// Returns the host paths needed to run an interpreter. This follows the chain of symbolic links to the executable, and
/// includes each link along with its installation prefix.
fn installation(interpreter: PathBuf) -> Vec<String> {
    let follow = |link: &PathBuf| Some(link.parent()?.join(fs::read_link(link).ok()?));
    let real = interpreter.canonicalize().ok();
    let mut roots = Vec::new();
    for file in std::iter::successors(Some(interpreter), follow).take(40).chain(real) {
        roots.extend(file.parent().into_iter().flat_map(prefix_of));
        roots.push(guest_path(&file));
    }
    roots
}

/// If `directory` has the form `PREFIX/bin`, returns the paths under `PREFIX` that a guest may read.
fn prefix_of(directory: &Path) -> impl Iterator<Item = String> {
    let prefix = directory.parent().filter(|_| directory.ends_with("bin"));
    prefix.into_iter().flat_map(|prefix| PREFIX_ENTRIES.map(|name| guest_path(&prefix.join(name))))
}

/// Converts a path to the form used in the guest's file system image, which has no leading slash and no `.` or `..`
/// components.
pub(crate) fn guest_path(path: &Path) -> String {
    let mut names = Vec::new();
    for component in path.components() {
        match component {
            Component::Normal(name) => names.push(name.to_string_lossy()),
            Component::ParentDir => drop(names.pop()),
            _ => {}
        }
    }
    names.join("/")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_package_starts_at_the_nearest_manifest() {
        let folder = tempfile::tempdir().unwrap();
        let root = folder.path().canonicalize().unwrap();
        let program = root.join("src/bin/node.js");
        fs::create_dir_all(root.join("src/bin")).unwrap();
        let find = |manifest| package(&program, &program, manifest).unwrap();
        assert_eq!(find(Some("manifest")), (root.join("src/bin"), "node.js".into()));
        fs::write(root.join("manifest"), "").unwrap();
        assert_eq!(find(Some("manifest")), (root.clone(), "src/bin/node.js".into()));
        assert_eq!(find(None), (root.join("src/bin"), "node.js".into()));
    }
}
