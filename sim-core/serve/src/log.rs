//! A node's folder: a lock, and a log with one checksummed frame for each sync. All calls block.
//!
//! ```text
//! log   = "simserve", format: u32, salt: u64, frame(identity), frame(checkpoint), frame(batch)...
//! frame = length: u64, checksum of the body: u32, checksum of the header: u32, body
//! ```
//!
//! A frame is only appended once the previous one is durable, so a crash can only tear the last. The first two cannot be
//! torn, because a file is synced before it gets the name `log`.
//!
//! The checksum of a header also covers the file's random salt and the frame's offset. Neither a record's contents nor
//! the blocks of an earlier log can therefore pass for a frame.

use std::fs::{self, File, TryLockError};
use std::io::{self, ErrorKind, Write};
use std::path::{self, Path, PathBuf};

use serde::{Deserialize, Serialize};
use sim_core::Time;

use crate::Error;
use crate::clock::Clock;
use crate::encoding::{decode, decode_first, encode};
use crate::identity::Identity;

const MAGIC: &[u8] = b"simserve";
const FORMAT: u32 = 1;
const FIRST_FRAME: usize = MAGIC.len() + size_of::<u32>() + size_of::<u64>();
const HEADER: usize = 16;

/// What the node stores for itself in every frame.
#[derive(Clone, Copy, Default, Debug, Serialize, Deserialize)]
pub(crate) struct Marks {
    /// No request has had this serial number or a higher one.
    pub(crate) unused_serial: u64,
    /// The monotonic clock, or `None` if the node has never been opened.
    pub(crate) clock: Option<Time>,
}

/// What one sync makes durable.
#[derive(Default, Debug)]
pub(crate) struct Batch {
    pub(crate) marks: Marks,
    pub(crate) records: Vec<u8>,
    /// Whether the records replace all earlier ones.
    pub(crate) is_checkpoint: bool,
}

pub(crate) struct Log {
    folder: PathBuf,
    identity: Identity,
    file: LogFile,
    _lock: File,
}

struct LogFile {
    file: File,
    salt: u64,
    length: usize,
}

impl Log {
    /// Creates a folder whose log holds `records`.
    pub(crate) fn create(
        folder: &Path,
        identity: &Identity,
        records: Vec<u8>,
    ) -> Result<(), Error> {
        match fs::create_dir(folder) {
            Err(error) if error.kind() == ErrorKind::AlreadyExists => {}
            created => created.map_err(failed("create", folder))?,
        }
        let _lock = lock(folder)?;
        if has_log(folder)? {
            return Err(Error::AlreadyCreated(folder.into()));
        }
        // The folder's own name has to be durable too.
        sync_folder(&folder.join(".."))?;
        LogFile::replace(folder, identity, &Batch { records, ..Batch::default() }).map(drop)
    }

    /// Returns the log, everything that it holds, and the clock. All of that is durable.
    pub(crate) fn open(folder: &Path, identity: &Identity) -> Result<(Self, Batch, Clock), Error> {
        // An absolute path stays right if the application changes its working directory.
        let folder = path::absolute(folder).map_err(failed("resolve", folder))?;
        if !has_log(&folder)? {
            return Err(Error::NotCreated(folder));
        }
        let lock = lock(&folder)?;
        let path = folder.join("log");
        let mut found = read(&fs::read(&path).map_err(failed("read", &path))?, &path, identity)?;
        let stored = found.marks.clock;
        let clock = Clock::resume(stored);
        // The last frame may only be in the page cache. Syncing it would not do, because Linux marks pages as clean when
        // a sync fails (Rebello et al. 2020, "Can Applications Recover from fsync Failures?"). A new file also drops a
        // torn frame.
        found.marks.clock = Some(clock.now());
        let file = LogFile::replace(&folder, identity, &found)?;
        found.marks.clock = stored;
        Ok((Self { folder, identity: identity.clone(), file, _lock: lock }, found, clock))
    }

    /// Makes a batch durable. An error consumes the log, because a frame must not follow one that may be torn.
    pub(crate) fn store(mut self, batch: &Batch) -> Result<Self, Error> {
        if batch.is_checkpoint {
            self.file = LogFile::replace(&self.folder, &self.identity, batch)?;
        } else {
            let path = self.folder.join("log");
            let body = [&encode(&batch.marks)?[..], &batch.records];
            self.file.append(&body).map_err(failed("write", &path))?;
            self.file.file.sync_data().map_err(failed("sync", &path))?;
        }
        Ok(self)
    }
}

impl LogFile {
    /// Atomically and durably replaces the log with one that only holds `batch`.
    fn replace(folder: &Path, identity: &Identity, batch: &Batch) -> Result<Self, Error> {
        let salt = getrandom::u64().map_err(|cause| Error::io("get random numbers", cause))?;
        let (identity, marks) = (encode(identity)?, encode(&batch.marks)?);
        let path = folder.join("log.new");
        let write = || {
            let mut file = File::create(&path)?;
            file.write_all(&[MAGIC, &FORMAT.to_le_bytes(), &salt.to_le_bytes()].concat())?;
            let mut new = Self { file, salt, length: FIRST_FRAME };
            new.append(&[&identity])?;
            new.append(&[&marks, &batch.records])?;
            Ok(new)
        };
        let new = write().map_err(failed("write", &path))?;
        new.file.sync_all().map_err(failed("sync", &path))?;
        fs::rename(&path, folder.join("log")).map_err(failed("rename", &path))?;
        sync_folder(folder)?;
        Ok(new)
    }

    /// Writes a frame whose body consists of these parts.
    fn append(&mut self, parts: &[&[u8]]) -> io::Result<()> {
        let mut frame = vec![0; HEADER];
        parts.iter().for_each(|part| frame.extend_from_slice(part));
        let (header, body) = frame.split_at_mut(HEADER);
        header[..8].copy_from_slice(&(body.len() as u64).to_le_bytes());
        header[8..12].copy_from_slice(&crc32fast::hash(body).to_le_bytes());
        let checksum = header_checksum(self.salt, self.length, &header[..12]);
        header[12..].copy_from_slice(&checksum);
        self.length += frame.len();
        self.file.write_all(&frame)
    }
}

fn header_checksum(salt: u64, offset: usize, fields: &[u8]) -> [u8; 4] {
    let mut hasher = crc32fast::Hasher::new();
    hasher.update(&salt.to_le_bytes());
    hasher.update(&(offset as u64).to_le_bytes());
    hasher.update(fields);
    hasher.finalize().to_le_bytes()
}

/// Reads the frames of a log in order.
struct Frames<'a> {
    bytes: &'a [u8],
    salt: u64,
    offset: usize,
}

impl<'a> Frames<'a> {
    /// If there is an intact header at `offset`, returns where its frame ends, and the checksum of the body.
    fn header(&self, offset: usize) -> Option<(usize, u32)> {
        let (fields, checksum) = self.bytes.get(offset..offset + HEADER)?.split_at(12);
        if header_checksum(self.salt, offset, fields) != checksum {
            return None;
        }
        let length = usize::try_from(u64::from_le_bytes(*fields.first_chunk()?)).ok()?;
        Some((length.checked_add(offset + HEADER)?, u32::from_le_bytes(*fields.last_chunk()?)))
    }

    /// Returns the body of the next frame, if that is intact.
    fn next_body(&mut self) -> Option<&'a [u8]> {
        let (end, checksum) = self.header(self.offset)?;
        let body = self.bytes.get(self.offset + HEADER..end)?;
        (crc32fast::hash(body) == checksum).then(|| {
            self.offset = end;
            body
        })
    }

    /// Whether anything was written after the next frame, which proves that this frame had been synced.
    fn has_later_frame(&self) -> bool {
        match self.header(self.offset) {
            Some((end, _)) => end < self.bytes.len(),
            None => (self.offset + 1..self.bytes.len()).any(|offset| self.header(offset).is_some()),
        }
    }
}

/// Joins the batches of a log into one.
fn read(bytes: &[u8], path: &Path, identity: &Identity) -> Result<Batch, Error> {
    let damaged = |offset| Error::Damaged { path: path.into(), offset };
    let mismatch = |difference| Error::Mismatch { path: path.into(), difference };
    let preamble = || {
        let (format, rest) = bytes.strip_prefix(MAGIC)?.split_first_chunk()?;
        Some((u32::from_le_bytes(*format), u64::from_le_bytes(*rest.first_chunk()?)))
    };
    let (format, salt) = preamble().ok_or_else(|| damaged(0))?;
    if format != FORMAT {
        return Err(mismatch(format!("the format {format} instead of the format {FORMAT}")));
    }
    let mut frames = Frames { bytes, salt, offset: FIRST_FRAME };
    let owner: Identity = decode(frames.next_body().ok_or_else(|| damaged(FIRST_FRAME))?)?;
    if let Some(difference) = owner.difference(identity) {
        return Err(mismatch(difference));
    }
    let (checkpoint, mut all) = (frames.offset, Batch::default());
    while let Some(body) = frames.next_body() {
        let (marks, records) = decode_first(body)?;
        all.marks = marks;
        all.records.extend_from_slice(records);
    }
    if frames.offset == checkpoint || frames.has_later_frame() {
        return Err(damaged(frames.offset));
    }
    if frames.offset < bytes.len() {
        tracing::warn!(path = %path.display(), offset = frames.offset, "dropping a torn frame");
    }
    Ok(all)
}

fn has_log(folder: &Path) -> Result<bool, Error> {
    folder.join("log").try_exists().map_err(failed("read", folder))
}

/// Locks the folder until the returned file is closed.
fn lock(folder: &Path) -> Result<File, Error> {
    let path = folder.join("lock");
    let file = File::options().append(true).create(true).open(&path);
    let file = file.map_err(failed("open", &path))?;
    match file.try_lock() {
        Ok(()) => Ok(file),
        Err(TryLockError::WouldBlock) => Err(Error::Locked(folder.into())),
        Err(TryLockError::Error(cause)) => Err(failed("lock", &path)(cause)),
    }
}

fn sync_folder(folder: &Path) -> Result<(), Error> {
    File::open(folder).and_then(|folder| folder.sync_all()).map_err(failed("sync", folder))
}

fn failed(verb: &str, path: &Path) -> impl FnOnce(io::Error) -> Error {
    move |cause| Error::io(format!("{verb} {}", path.display()), cause)
}

#[cfg(test)]
mod tests {
    use sim_core::NodeId;

    use super::*;

    fn identity() -> Identity {
        Identity { cluster: "test".into(), size: 1, node: NodeId(0), version: 0 }
    }

    /// Returns a log with the records `a`, `bb` and `ccc`, and the offsets of the last two frames.
    fn sample() -> (Vec<u8>, [usize; 2]) {
        let folder = tempfile::tempdir().unwrap();
        Log::create(folder.path(), &identity(), b"a".into()).unwrap();
        let (mut log, ..) = Log::open(folder.path(), &identity()).unwrap();
        let mut offsets = [0; 2];
        for (offset, records) in offsets.iter_mut().zip(["bb", "ccc"]) {
            *offset = log.file.length;
            log = log.store(&Batch { records: records.into(), ..Batch::default() }).unwrap();
        }
        (fs::read(folder.path().join("log")).unwrap(), offsets)
    }

    fn records(bytes: &[u8]) -> Result<Vec<u8>, Error> {
        read(bytes, Path::new("log"), &identity()).map(|batch| batch.records)
    }

    #[test]
    fn only_the_last_frame_may_have_a_wrong_bit() {
        let (bytes, [_, last]) = sample();
        assert_eq!(records(&bytes).unwrap(), b"abbccc");
        for bit in 0..bytes.len() * 8 {
            let mut damaged = bytes.clone();
            damaged[bit / 8] ^= 1 << (bit % 8);
            let expected = (bit / 8 >= last).then(|| b"abb".to_vec());
            assert_eq!(records(&damaged).ok(), expected, "bit {bit}");
        }
    }

    #[test]
    fn a_log_may_end_anywhere_after_its_checkpoint() {
        let (bytes, [second, last]) = sample();
        for end in 0..bytes.len() {
            let expected = (end >= second).then(|| if end < last { "a" } else { "abb" }.into());
            assert_eq!(records(&bytes[..end]).ok(), expected, "{end} bytes");
        }
    }

    #[test]
    fn a_torn_frame_may_have_holes() {
        let (bytes, [_, last]) = sample();
        for hole in [last..last + HEADER, last + HEADER..bytes.len(), last..bytes.len()] {
            let mut torn = bytes.clone();
            torn[hole].fill(0);
            assert_eq!(records(&torn).unwrap(), b"abb");
        }
    }

    #[test]
    fn a_copy_of_a_frame_is_not_a_frame() {
        let (mut bytes, [second, last]) = sample();
        bytes.extend_from_within(second..last);
        bytes[last] ^= 1;
        assert_eq!(records(&bytes).unwrap(), b"abb");
    }

    #[test]
    fn a_write_after_a_torn_frame_is_found_again() {
        let (bytes, _) = sample();
        let folder = tempfile::tempdir().unwrap();
        fs::write(folder.path().join("log"), &bytes[..bytes.len() - 1]).unwrap();
        let (log, ..) = Log::open(folder.path(), &identity()).unwrap();
        drop(log.store(&Batch { records: b"d".into(), ..Batch::default() }).unwrap());
        assert_eq!(Log::open(folder.path(), &identity()).unwrap().1.records, b"abbd");
    }
}
