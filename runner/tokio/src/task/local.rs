//! Task-local variables; see [`task_local!`](crate::task_local).

use std::cell::RefCell;
use std::fmt;
use std::future::Future;
use std::pin::Pin;
use std::task::{Context, Poll};
use std::thread;

use pin_project_lite::pin_project;

/// Declares task-local variables. Such a variable only has a value within a future that was passed to
/// [`LocalKey::scope`], or a closure that was passed to `sync_scope`.
///
/// ```
/// sim_tokio::task_local! {
///     static REQUEST: u64;
/// }
///
/// let doubled = REQUEST.scope(7, async { REQUEST.get() * 2 });
/// # assert_eq!(futures_util::FutureExt::now_or_never(doubled), Some(14));
/// assert!(REQUEST.try_with(|_| ()).is_err());
/// ```
#[macro_export]
macro_rules! task_local {
    ($($(#[$attribute:meta])* $visibility:vis static $name:ident: $type:ty);+ $(;)?) => {
        $(
            $(#[$attribute])*
            $visibility static $name: $crate::task::LocalKey<$type> = {
                ::std::thread_local! {
                    static VALUE: ::std::cell::RefCell<Option<$type>> =
                        const { ::std::cell::RefCell::new(None) };
                }
                $crate::task::LocalKey::new(&VALUE)
            };
        )+
    };
}

/// A key for a task-local variable.
pub struct LocalKey<T: 'static>(&'static thread::LocalKey<RefCell<Option<T>>>);

impl<T: 'static> LocalKey<T> {
    #[doc(hidden)]
    #[must_use]
    pub const fn new(value: &'static thread::LocalKey<RefCell<Option<T>>>) -> Self {
        Self(value)
    }

    /// Sets the variable to `value` for the duration of a future.
    pub const fn scope<F: Future>(&'static self, value: T, future: F) -> TaskLocalFuture<T, F> {
        TaskLocalFuture { key: self, value: Some(value), future }
    }

    /// Sets the variable to `value` for the duration of a closure.
    pub fn sync_scope<R>(&'static self, value: T, act: impl FnOnce() -> R) -> R {
        let mut value = Some(value);
        let _guard = ScopeGuard::new(self, &mut value);
        act()
    }

    /// Calls a closure with a reference to the current value of the task-local variable.
    ///
    /// # Panics
    /// Panics if called outside [`scope`](Self::scope).
    pub fn with<R>(&'static self, act: impl FnOnce(&T) -> R) -> R {
        self.try_with(act).unwrap_or_else(|error| panic!("{error}"))
    }

    /// Calls a closure with a reference to the current value of the task-local variable, if it is set.
    ///
    /// # Errors
    /// Fails if called outside [`scope`](Self::scope).
    pub fn try_with<R>(&'static self, act: impl FnOnce(&T) -> R) -> Result<R, AccessError> {
        self.0.with_borrow(|value| value.as_ref().map(act)).ok_or(AccessError(()))
    }

    /// Returns a clone of the task-local variable's current value.
    ///
    /// # Panics
    /// Panics if called outside [`scope`](Self::scope).
    pub fn get(&'static self) -> T
    where
        T: Clone,
    {
        self.with(T::clone)
    }

    /// Returns a clone of the task-local variable's current value, if it is set.
    ///
    /// # Errors
    /// Fails if called outside [`scope`](Self::scope).
    pub fn try_get(&'static self) -> Result<T, AccessError>
    where
        T: Clone,
    {
        self.try_with(T::clone)
    }
}

impl<T> fmt::Debug for LocalKey<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("LocalKey { .. }")
    }
}

/// The error returned when a task-local variable is not set.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct AccessError(());

impl fmt::Display for AccessError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("task-local value not set")
    }
}

impl std::error::Error for AccessError {}

/// A guard that moves a value into a task-local variable when created, and moves it back out when dropped.
struct ScopeGuard<'a, T: 'static> {
    key: &'static LocalKey<T>,
    value: &'a mut Option<T>,
}

impl<'a, T: 'static> ScopeGuard<'a, T> {
    fn new(key: &'static LocalKey<T>, value: &'a mut Option<T>) -> Self {
        key.0.with_borrow_mut(|current| std::mem::swap(current, value));
        Self { key, value }
    }
}

impl<T: 'static> Drop for ScopeGuard<'_, T> {
    fn drop(&mut self) {
        self.key.0.with_borrow_mut(|current| std::mem::swap(current, self.value));
    }
}

pin_project! {
    /// A future that sets a task-local variable while it is polled.
    pub struct TaskLocalFuture<T: 'static, F> {
        key: &'static LocalKey<T>,
        value: Option<T>,
        #[pin]
        future: F,
    }
}

impl<T: 'static, F: Future> Future for TaskLocalFuture<T, F> {
    type Output = F::Output;

    fn poll(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<F::Output> {
        let this = self.project();
        let _guard = ScopeGuard::new(this.key, this.value);
        this.future.poll(cx)
    }
}

impl<T: 'static, F> TaskLocalFuture<T, F> {
    /// Removes and returns the task-local value. The variable is unset whenever the future is polled afterwards.
    pub fn take_value(self: Pin<&mut Self>) -> Option<T> {
        self.project().value.take()
    }
}

impl<T: fmt::Debug + 'static, F> fmt::Debug for TaskLocalFuture<T, F> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("TaskLocalFuture").field("value", &self.value).finish_non_exhaustive()
    }
}
