//! Path normalisation. All operations are lexical and do not follow symbolic links.

use std::path::{Component, Path, PathBuf};

/// Makes `path` absolute and resolves any `.` and `..` components.
pub fn absolute(path: &Path) -> PathBuf {
    normal(&std::path::absolute(path).unwrap_or_else(|_| path.into()))
}

/// Formats a path relative to the working directory. The result contains nothing specific to this machine, and does not
/// depend on how the user wrote the path. For an absolute path outside the working directory, only the file name is
/// returned.
pub fn anywhere(path: &Path) -> String {
    std::env::current_dir().map_or_else(|_| shown(path), |here| anywhere_from(&here, path))
}

fn anywhere_from(here: &Path, path: &Path) -> String {
    let (here, there) = (normal(here), normal(&here.join(path)));
    let relative = match there.strip_prefix(&here) {
        Ok(below) => below.into(),
        Err(_) if path.is_absolute() => path.file_name().map_or_else(|| path.into(), PathBuf::from),
        Err(_) => relative(&here, &there),
    };
    shown(&relative)
}

/// Returns the path that leads from `folder` to `target`. Both must be absolute and free of `..`.
pub fn relative(folder: &Path, target: &Path) -> PathBuf {
    let both = folder.iter().zip(target).take_while(|(one, other)| one == other).count();
    let up = folder.iter().skip(both).map(|_| "..".as_ref());
    up.chain(target.iter().skip(both)).collect()
}

/// Appends text to the last component of a path, after any extension.
pub fn with_suffix(path: &Path, suffix: &str) -> PathBuf {
    let mut path = path.as_os_str().to_owned();
    path.push(suffix);
    path.into()
}

/// The folder that contains a file, or `.` for a bare file name.
pub fn folder_of(file: &Path) -> &Path {
    file.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or_else(|| Path::new("."))
}

/// Formats a path with `/` as the separator on every platform.
pub fn shown(path: &Path) -> String {
    let shown = path.display().to_string();
    if cfg!(windows) { shown.replace('\\', "/") } else { shown }
}

/// Escapes the characters in a path that would move the cursor or change the text direction.
pub fn visible(path: &str) -> String {
    let spell = |c: char| if is_invisible(c) { c.escape_unicode().to_string() } else { c.into() };
    path.chars().map(spell).collect()
}

/// Whether a terminal would interpret this character instead of displaying it.
pub fn is_invisible(c: char) -> bool {
    let turns =
        matches!(c, '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    c.is_control() || turns || matches!(c, '\u{2028}' | '\u{2029}')
}

fn normal(path: &Path) -> PathBuf {
    let mut normal = PathBuf::new();
    for part in path.components() {
        match part {
            Component::CurDir => {}
            // A `..` component cancels the preceding component. It is ignored directly after the root, and is kept at
            // the start of a relative path.
            Component::ParentDir if normal.file_name().is_some_and(|name| name != "..") => {
                normal.pop();
            }
            Component::ParentDir if normal.has_root() => {}
            part => normal.push(part),
        }
    }
    normal
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn control_characters_are_escaped() {
        assert_eq!(visible("a\u{1b}[31m\u{202e}é.yaml"), "a\\u{1b}[31m\\u{202e}é.yaml");
    }

    #[test]
    #[cfg(unix)]
    fn a_file_has_one_name_however_it_is_typed() {
        let from = |path: &str| anywhere_from(Path::new("/home/x"), Path::new(path));
        for typed in
            ["s/a.yaml", "./s/a.yaml", "../x/s/a.yaml", "s/../s//a.yaml", "/home/x/s/a.yaml"]
        {
            assert_eq!(from(typed), "s/a.yaml", "{typed}");
        }
        assert_eq!(from("../y/a.yaml"), "../y/a.yaml");
        assert_eq!(from("s/../../../z/./a.yaml"), "../../z/a.yaml");
        assert_eq!(from("/tmp/secret/a.yaml"), "a.yaml");
        assert_eq!(from("../../../../a.yaml"), "../../a.yaml", "above the root there is nothing");
    }
}
