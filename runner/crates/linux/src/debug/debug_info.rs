//! Reads the debug information of a file once, for a probe that looks up many addresses.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::fs::File;
use std::io::Read as _;
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use flate2::read::ZlibDecoder;
use gimli::{Dwarf, EndianRcSlice, LittleEndian, Reader, SectionId};
use object::read::elf::ElfFile64;
use object::{CompressionFormat, Object as _, ObjectSection as _, ObjectSegment as _, ReadCache};

use super::demangled;
use crate::tracee::Mapping;

type Elf<'a> = ElfFile64<'a, object::LittleEndian, &'a ReadCache<File>>;

/// What debug information says about one of the functions at an address.
#[derive(Default)]
pub(super) struct SourceFrame {
    pub(super) function: Option<String>,
    /// The path of the source file, and the line.
    pub(super) source: Option<(String, u32)>,
}

/// Returns the functions that were inlined at an address, followed by the one that contains them.
pub(super) fn source_frames(
    context: &addr2line::Context<impl Reader>,
    address: u64,
) -> Vec<SourceFrame> {
    let mut found = context.find_frames(address).skip_all_loads().ok();
    let frames = std::iter::from_fn(|| found.as_mut()?.next().ok()?).map(|frame| SourceFrame {
        function: frame.function.and_then(|it| Some(demangled(&it.raw_name().ok()?))),
        source: frame.location.and_then(|it| Some((it.file?.into(), it.line?))),
    });
    frames.collect()
}

/// The debug information of an executable or library.
pub(super) struct DebugInfo {
    context: addr2line::Context<EndianRcSlice<LittleEndian>>,
    /// The positions of each segment in the file, and its address in the file's tables.
    segments: Vec<(Range<u64>, u64)>,
}

impl DebugInfo {
    /// Returns `None` if the file has no table of lines.
    fn read(path: &Path) -> Option<Self> {
        let file = ReadCache::new(File::open(path).ok()?);
        let elf = Elf::parse(&file).ok()?;
        elf.section_by_name(SectionId::DebugLine.name())?;
        let dwarf = Dwarf::load(|id| {
            let contents = section(&elf, id).unwrap_or_default();
            Ok::<_, ()>(EndianRcSlice::new(contents, LittleEndian))
        });
        let segments = elf.segments().map(|segment| {
            let (offset, size) = segment.file_range();
            (offset..offset.saturating_add(size), segment.address())
        });
        let context = addr2line::Context::from_dwarf(dwarf.ok()?).ok()?;
        Some(Self { context, segments: segments.collect() })
    }

    /// Converts a position in the file to an address in its tables.
    pub(super) fn address_of(&self, offset: u64) -> Option<u64> {
        let (offsets, address) = self.segments.iter().find(|(it, _)| it.contains(&offset))?;
        address.checked_add(offset - offsets.start)
    }

    /// Returns the [frames](source_frames) at an address in the file's tables.
    pub(super) fn frames_at(&self, address: u64) -> Vec<SourceFrame> {
        source_frames(&self.context, address)
    }
}

/// Returns the contents of a section. Go's linker compresses them with zlib by default, and so does `cc -gz`.
fn section(elf: &Elf<'_>, id: SectionId) -> Option<Rc<[u8]>> {
    let stored = elf.section_by_name(id.name())?.compressed_data().ok()?;
    match stored.format {
        CompressionFormat::None => Some(stored.data.into()),
        CompressionFormat::Zlib => {
            let mut decoder = ZlibDecoder::new(stored.data).take(stored.uncompressed_size);
            let mut contents = Vec::new();
            decoder.read_to_end(&mut contents).ok().map(|_| contents.into())
        }
        _ => None,
    }
}

/// The debug information of the host's files that have been looked up so far.
#[derive(Default)]
pub(crate) struct DebugInfoCache(RefCell<BTreeMap<PathBuf, Option<Rc<DebugInfo>>>>);

impl DebugInfoCache {
    /// Returns the debug information of a mapped file, if it has any.
    pub(super) fn of(&self, mapping: &Mapping) -> Option<Rc<DebugInfo>> {
        let (path, mut known) = (mapping.file.clone()?, self.0.borrow_mut());
        known.entry(path).or_insert_with_key(|path| DebugInfo::read(path).map(Rc::new)).clone()
    }
}
