//! Files and directories.

use std::fmt::Debug;
use std::io::{self, SeekFrom};
use std::path::PathBuf;

use tokio::fs::{self, File, OpenOptions};
use tokio::io::{AsyncReadExt, AsyncSeekExt, AsyncWriteExt};

use crate::Notes;

/// An empty directory.
async fn empty(name: &str) -> PathBuf {
    let path = std::env::temp_dir().join("sim-tokio-conformance").join(name);
    // It may be left from an earlier run, or not.
    let _ = fs::remove_dir_all(&path).await;
    fs::create_dir_all(&path).await.expect("it can be made");
    path
}

fn shown<T: Debug>(result: io::Result<T>) -> String {
    match result {
        Ok(value) => format!("{value:?}"),
        Err(error) => format!("{:?}", error.kind()),
    }
}

pub(crate) async fn directories(notes: Notes) {
    let root = empty("directories").await;
    let log = root.join("data/log");
    notes.add(shown(fs::create_dir(&log).await));
    notes.add(shown(fs::create_dir_all(&log).await));
    notes.add(shown(fs::create_dir_all(&log).await));
    notes.add(shown(fs::create_dir(&log).await));
    let mut entries = fs::read_dir(&log).await.expect("it is there");
    notes.add(entries.next_entry().await.expect("it can be read").is_none());
    notes.add(shown(fs::try_exists(&log).await));
    let directory = File::open(&log).await.expect("a directory can be opened");
    notes.add(shown(directory.sync_all().await));
    fs::write(log.join("one"), "1").await.expect("the directory is there");
    notes.add(shown(fs::remove_dir(&log).await));
    let mut entries = fs::read_dir(root.join("data")).await.expect("it is there");
    let entry = entries.next_entry().await.expect("it can be read").expect("there is one");
    let kind = entry.file_type().await.expect("it is there");
    notes.add(format!("{:?} {} {}", entry.file_name(), kind.is_dir(), kind.is_file()));
    notes.add(shown(fs::remove_dir_all(root.join("data")).await));
    notes.add(shown(fs::try_exists(&log).await));
    notes.add(shown(fs::metadata(&root).await.map(|it| (it.is_dir(), it.is_file()))));
}

pub(crate) async fn open_files_outlive_their_names(notes: Notes) {
    let root = empty("open").await;
    let (snapshot, next) = (root.join("snapshot"), root.join("next"));
    fs::write(&snapshot, vec![1; 100]).await.expect("it can be made");
    let mut old = File::open(&snapshot).await.expect("it is there");
    let mut bytes = [0; 40];
    old.read_exact(&mut bytes).await.expect("it has more");
    fs::write(&next, vec![2; 10]).await.expect("it can be made");
    fs::rename(&next, &snapshot).await.expect("it is there");
    let mut rest = Vec::new();
    old.read_to_end(&mut rest).await.expect("it is open");
    notes.add(format!("{} {:?}", rest.len(), rest.first()));
    notes.add(fs::read(&snapshot).await.expect("it is there").len());

    let mut file = OpenOptions::new().read(true).write(true).open(&snapshot).await.expect("it is");
    fs::remove_file(&snapshot).await.expect("it is there");
    file.write_all(b"abc").await.expect("it is open");
    file.flush().await.expect("it is open");
    notes.add(shown(file.sync_all().await));
    notes.add(file.metadata().await.expect("it is open").len());
    notes.add(shown(fs::metadata(&snapshot).await.map(drop)));
}

#[expect(
    clippy::suspicious_open_options,
    clippy::nonsensical_open_options,
    reason = "both runtimes must refuse these combinations in the same way"
)]
pub(crate) async fn options(notes: Notes) {
    let root = empty("options").await;
    let file = root.join("file");
    notes.add(shown(File::open(&file).await.map(drop)));
    notes.add(shown(OpenOptions::new().create(true).open(&file).await.map(drop)));
    notes.add(shown(OpenOptions::new().write(true).create_new(true).open(&file).await.map(drop)));
    notes.add(shown(OpenOptions::new().write(true).create_new(true).open(&file).await.map(drop)));
    notes.add(shown(OpenOptions::new().append(true).truncate(true).open(&file).await.map(drop)));
    fs::write(&file, "one two").await.expect("it is there");
    let mut writes = OpenOptions::new().write(true).open(&file).await.expect("it is there");
    writes.write_all(b"ONE").await.expect("it is open");
    writes.flush().await.expect("it is open");
    let mut appends = OpenOptions::new().append(true).open(&file).await.expect("it is there");
    appends.write_all(b" three").await.expect("it is open");
    appends.flush().await.expect("it is open");
    notes.add(shown(fs::read_to_string(&file).await));
    writes.set_len(5).await.expect("it is open");
    notes.add(shown(fs::read_to_string(&file).await));
    notes.add(shown(fs::copy(&file, root.join("copy")).await));
    notes.add(shown(fs::read_to_string(root.join("copy")).await));
}

pub(crate) async fn places(notes: Notes) {
    let root = empty("places").await;
    let mut file = File::create_new(root.join("file")).await.expect("it is new");
    file.write_all(b"0123456789").await.expect("it is open");
    notes.add(shown(file.seek(SeekFrom::End(-3)).await));
    let mut second = file.try_clone().await.expect("it is open");
    let mut byte = [0];
    second.read_exact(&mut byte).await.expect("it has more");
    notes.add(char::from(byte[0]));
    notes.add(shown(file.stream_position().await));
    notes.add(shown(file.seek(SeekFrom::Start(12)).await));
    file.write_all(b"x").await.expect("it is open");
    file.flush().await.expect("it is open");
    notes.add(format!("{:?}", fs::read(root.join("file")).await.expect("it is there")));
}

pub(crate) async fn wrong_paths(notes: Notes) {
    let root = empty("wrong").await;
    let file = root.join("file");
    fs::write(&file, "").await.expect("it can be made");
    notes.add(shown(fs::write(root.join("missing/file"), "").await));
    notes.add(shown(fs::write(file.join("below"), "").await));
    notes.add(shown(fs::read(&root).await));
    notes.add(shown(fs::write(&root, "").await));
    notes.add(shown(fs::read_dir(&file).await.map(drop)));
    notes.add(shown(fs::create_dir(&file).await));
    notes.add(shown(fs::rename(root.join("none"), &file).await));
    notes.add(shown(fs::remove_file(root.join("none")).await));
    notes.add(shown(fs::remove_dir(&file).await));
    let whole = fs::canonicalize(root.join("../wrong/./file")).await.expect("it is there");
    notes.add(whole.ends_with("wrong/file") && whole.is_absolute());
}

/// Cases in which a file system without inodes differs from Linux.
pub(crate) async fn names(notes: Notes) {
    let root = empty("names").await;
    let at = |name: &str| root.join(name);
    fs::write(at("log"), "old").await.expect("it can be made");
    let mut reads = File::open(at("log")).await.expect("it is there");
    // tokio reports the error of a write at the next flush.
    notes.add(shown(reads.write_all(b"x").await.and(reads.flush().await)));
    notes.add(shown(reads.set_len(0).await));
    let mut appends = OpenOptions::new().append(true).open(at("log")).await.expect("it is there");
    notes.add(shown(appends.read(&mut [0]).await));
    fs::write(at("log.new"), "compacted").await.expect("it can be made");
    fs::rename(at("log.new"), at("log")).await.expect("it is there");
    notes.add(shown(appends.write_all(b" late").await.and(appends.flush().await)));
    notes.add(shown(fs::read_to_string(at("log")).await));

    notes.add(shown(fs::create_dir_all(at("log/below")).await));
    notes.add(shown(fs::create_dir_all(at("log")).await));
    fs::create_dir(at("old")).await.expect("it is new");
    notes.add(shown(fs::hard_link(at("log"), at("old/link")).await));
    notes.add(shown(fs::rename(at("old"), at("new")).await));
    notes.add(shown(fs::rename(at("log"), at("new")).await));
    notes.add(shown(fs::rename(at("new"), at("new/within")).await));
    fs::write(at("log"), "changed").await.expect("it is there");
    notes.add(shown(fs::read_to_string(at("new/link")).await));
    notes.add(shown(fs::read_link(at("new/link")).await));
    notes.add(shown(fs::metadata(at("missing/../log")).await.map(drop)));
    notes.add(shown(File::open("").await.map(drop)));
}

pub(crate) async fn holes(notes: Notes) {
    let path = empty("holes").await.join("file");
    let mut file = File::create_new(&path).await.expect("it is new");
    notes.add(shown(file.set_len(1 << 30).await));
    notes.add(shown(file.seek(SeekFrom::End(0)).await));
    file.write_all(b"x").await.expect("it is open");
    notes.add(shown(file.sync_all().await));
    notes.add(shown(file.seek(SeekFrom::End(-2)).await));
    notes.add(shown(file.read_u16().await));
    fs::remove_file(&path).await.expect("it is there");
}
