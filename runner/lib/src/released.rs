//! The global setters through which released programs pass their [`Assets`].
//!
//! Only the first call of each setter has an effect, and it takes precedence over the assets that are passed as a value.

use std::sync::OnceLock;

use crate::assets::{Assets, File, Files};

static STARTER: OnceLock<(&[File], File)> = OnceLock::new();
static SERVICE_STARTER: OnceLock<&[File]> = OnceLock::new();
static COURSE: OnceLock<[fn() -> Files; 2]> = OnceLock::new();

/// The global equivalent of [`Assets::with_starter`].
pub fn ship_starter(files: &'static [File], in_async: File) {
    STARTER.get_or_init(|| (files, in_async));
}

/// The global equivalent of [`Assets::with_service_starter`].
pub fn ship_service_starter(files: &'static [File]) {
    SERVICE_STARTER.get_or_init(|| files);
}

/// The global equivalent of [`Assets::with_course`].
pub fn ship_course(exercises: fn() -> Files, libraries: fn() -> Files) {
    COURSE.get_or_init(|| [exercises, libraries]);
}

/// The assets that were set globally, completed from `fallback`.
pub(crate) fn shipped_or(fallback: Assets) -> Assets {
    Assets {
        starter: STARTER.get().copied().or(fallback.starter),
        service_starter: SERVICE_STARTER.get().copied().or(fallback.service_starter),
        course: COURSE.get().copied().or(fallback.course),
        ..fallback
    }
}
