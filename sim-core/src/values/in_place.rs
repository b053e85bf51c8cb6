//! Appends to a vector without an intermediate copy.

/// Appends a value that is constructed directly in the vector.
///
/// A plain `push` constructs the value on the stack, because growing the vector might panic. It then copies the value with
/// wide loads, which stall until the narrow stores before them have completed.
#[inline(always)]
pub(crate) fn push_in_place<T>(list: &mut Vec<T>, value: impl FnOnce() -> T) {
    #[cold]
    #[inline(never)]
    fn grow_and_push<T>(list: &mut Vec<T>, value: T) {
        list.push(value);
    }
    if list.len() == list.capacity() { grow_and_push(list, value()) } else { list.push(value()) }
}
