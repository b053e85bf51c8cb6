//! Global setters for [`Assets`], kept for backward compatibility with programs written for earlier releases.
//!
//! Only the first call to each setter has an effect. Files set this way take precedence over those passed to
//! `main_with`.

use std::sync::OnceLock;

use crate::assets::{Assets, File, Files};

static STARTER: OnceLock<(&[File], File)> = OnceLock::new();
static SERVICE_STARTER: OnceLock<&[File]> = OnceLock::new();
static COURSE: OnceLock<[fn() -> Files; 2]> = OnceLock::new();

/// Globally sets the template files that `sim new` uses to create a crate. See [`Assets::with_starter`].
pub fn ship_starter(files: &'static [File], in_async: File) {
    STARTER.get_or_init(|| (files, in_async));
}

/// Globally sets the template files that `sim new --tokio` uses to create a crate. See
/// [`Assets::with_service_starter`].
pub fn ship_service_starter(files: &'static [File]) {
    SERVICE_STARTER.get_or_init(|| files);
}

/// Globally sets the exercises for `sim learn`. See [`Assets::with_course`].
pub fn ship_course(exercises: fn() -> Files, libraries: fn() -> Files) {
    COURSE.get_or_init(|| [exercises, libraries]);
}

/// Returns the assets that were set with the global setters. Any asset that was not set is taken from `fallback`.
pub(crate) fn global_assets_or(fallback: Assets) -> Assets {
    Assets {
        starter: STARTER.get().copied().or(fallback.starter),
        service_starter: SERVICE_STARTER.get().copied().or(fallback.service_starter),
        course: COURSE.get().copied().or(fallback.course),
        ..fallback
    }
}
