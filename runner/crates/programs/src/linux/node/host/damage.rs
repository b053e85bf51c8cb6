//! Flips a bit in a file.

use glob::Pattern;
use sim_core::chance::KeyedRng;
use sim_os::{FileKind, FileSystem, InodeId, Machine, OpenFlags};

/// How many positions are tried in search of a byte that is not zero. Servers preallocate their logs, and damage to
/// the unused space shows nothing.
const ATTEMPTS: usize = 32;

/// Damages a random file whose path under `/data` matches `pattern`. Returns a description, or `None` if there is no
/// such file with any contents.
pub(super) fn flip_bit(
    machine: &mut Machine,
    pattern: &Pattern,
    draw: &mut KeyedRng,
) -> sim_os::Result<Option<String>> {
    let files = matching_files(machine.fs(), pattern)?;
    if files.is_empty() {
        return Ok(None);
    }
    let (path, ino) = &files[draw.below(files.len() as u64) as usize];
    let (mut offset, mut byte) = (machine.fs().metadata(*ino).length - 1, 0);
    for _ in 0..ATTEMPTS {
        offset = draw.below(offset + 1);
        byte = machine.fs().read(*ino, offset, 1)?[0];
        if byte != 0 {
            break;
        }
    }
    let bit = draw.below(8);
    let file = machine.open_inode(*ino, OpenFlags { write: true, ..OpenFlags::default() });
    let written = machine.write_at(file, offset, &[byte ^ 1 << bit]);
    machine.release(file);
    written.map(|()| Some(format!("flipped bit {bit} of byte {offset} in {path}")))
}

fn matching_files(
    fs: &mut FileSystem,
    pattern: &Pattern,
) -> sim_os::Result<Vec<(String, InodeId)>> {
    let mut directories = vec![(String::new(), fs.resolve(InodeId::ROOT, "data", true)?)];
    let mut files = Vec::new();
    while let Some((prefix, directory)) = directories.pop() {
        for entry in fs.list(directory)?.iter().filter(|it| it.name != "." && it.name != "..") {
            let path = format!("{prefix}{}", entry.name);
            let ino = fs.resolve(directory, &entry.name, false)?;
            match entry.kind {
                FileKind::Directory => directories.push((path + "/", ino)),
                FileKind::File if pattern.matches(&path) && fs.metadata(ino).length > 0 => {
                    files.push((path, ino))
                }
                _ => {}
            }
        }
    }
    files.sort_unstable();
    Ok(files)
}
