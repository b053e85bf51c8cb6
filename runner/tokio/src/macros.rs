//! The `select!`, `join!` and `try_join!` macros.

/// Waits on several futures at once, like tokio's `select!`. Runs the handler of the first branch whose future
/// completes with a value that matches the branch's pattern. The branch to poll first is chosen using the run's seed,
/// unless the body starts with `biased;`. A branch can have a `#[cfg]` attribute.
///
/// ```
/// # use std::future::{pending, ready};
/// # futures_util::FutureExt::now_or_never(async {
/// let number = sim_tokio::select! {
///     biased;
///     () = pending() => 1,
///     Some(number) = ready(None::<u32>) => number,
///     number = ready(7), if number_wanted() => { number }
///     else => 0,
/// };
/// assert_eq!(number, 7);
/// # }).expect("a branch is ready");
/// # fn number_wanted() -> bool {
/// #     true
/// # }
/// ```
// The macro parses one branch per recursive call. Each call introduces variables named `future`, `output` and
// `enabled`, and macro hygiene keeps those of different branches distinct. A parsed branch has the form `{ future
// output enabled: pattern = expression, if condition => handler }`.
#[macro_export]
macro_rules! select {
    // All branches have been parsed.
    (@read $start:ident [$({ $future:ident $output:ident $enabled:ident: $pattern:pat = $expression:expr, if $condition:expr => $handler:expr })+] else => $otherwise:expr $(,)?) => {{
        $(let mut $output = None;)+
        {
            $(let mut $enabled = $condition;)+
            $(let $future = $expression;)+
            $(
                let $future = $crate::private::IntoFuture::into_future($future);
                let mut $future = $crate::private::pin!($future);
            )+
            $crate::private::poll_fn(|cx| {
                let first = $crate::select!(@$start [$(stringify!($future)),+].len());
                let mut is_pending = false;
                // Poll the branches starting at `first`, wrapping around.
                for is_before in [false, true] {
                    let mut place = 0;
                    $(
                        if $enabled && (place < first) == is_before {
                            match $crate::private::Future::poll($future.as_mut(), cx) {
                                $crate::private::Poll::Pending if $crate::private::is_delayed(cx) => {
                                    return $crate::private::Poll::Pending;
                                }
                                $crate::private::Poll::Pending => is_pending = true,
                                $crate::private::Poll::Ready(output) => {
                                    $enabled = false;
                                    #[allow(unused_variables, unreachable_patterns)]
                                    let matches = match &output {
                                        $crate::private::select_priv_clean_pattern!($pattern) => true,
                                        _ => false,
                                    };
                                    if matches {
                                        $output = Some(output);
                                        return $crate::private::Poll::Ready(());
                                    }
                                }
                            }
                        }
                        place += 1;
                    )+
                    let _ = place;
                }
                if is_pending { $crate::private::Poll::Pending } else { $crate::private::Poll::Ready(()) }
            })
            .await;
        }
        $(
            if let Some(output) = $output {
                #[allow(unreachable_patterns)]
                match output {
                    $pattern => $handler,
                    _ => unreachable!("the pattern has matched"),
                }
            } else
        )+ {
            $otherwise
        }
    }};
    (@read $start:ident [] else => $otherwise:expr $(,)?) => {{ $otherwise }};
    (@read $start:ident [$($branches:tt)*]) => {
        $crate::select!(@read $start [$($branches)*] else => panic!("all branches are disabled and there is no else branch"))
    };
    // The compiler removes one of these blocks before it expands the other.
    (@read $start:ident [$($branches:tt)*] #[cfg($($predicate:tt)*)] $($rest:tt)+) => {{
        #[cfg($($predicate)*)]
        { $crate::select!(@read $start [$($branches)*] $($rest)+) }
        #[cfg(not($($predicate)*))]
        { $crate::select!(@skip $start [$($branches)*] $($rest)+) }
    }};
    (@skip $start:ident $branches:tt $pattern:pat = $expression:expr $(, if $condition:expr)? => $handler:block, $($rest:tt)*) => {
        $crate::select!(@read $start $branches $($rest)*)
    };
    (@skip $start:ident $branches:tt $pattern:pat = $expression:expr $(, if $condition:expr)? => $handler:block $($rest:tt)*) => {
        $crate::select!(@read $start $branches $($rest)*)
    };
    (@skip $start:ident $branches:tt $pattern:pat = $expression:expr $(, if $condition:expr)? => $handler:expr $(, $($rest:tt)*)?) => {
        $crate::select!(@read $start $branches $($($rest)*)?)
    };
    // Parse the part of a branch before `=>`, and then its handler. If the handler is a block, the trailing comma is
    // optional.
    (@read $start:ident [$($branches:tt)*] $pattern:pat = $expression:expr, if $condition:expr => $($rest:tt)+) => {
        $crate::select!(@handler $start [$($branches)*] { future output enabled: $pattern = $expression, if $condition } $($rest)+)
    };
    (@read $start:ident [$($branches:tt)*] $pattern:pat = $expression:expr => $($rest:tt)+) => {
        $crate::select!(@handler $start [$($branches)*] { future output enabled: $pattern = $expression, if true } $($rest)+)
    };
    (@handler $start:ident [$($branches:tt)*] { $($head:tt)+ } $handler:block, $($rest:tt)*) => {
        $crate::select!(@read $start [$($branches)* { $($head)+ => $handler }] $($rest)*)
    };
    (@handler $start:ident [$($branches:tt)*] { $($head:tt)+ } $handler:block $($rest:tt)*) => {
        $crate::select!(@read $start [$($branches)* { $($head)+ => $handler }] $($rest)*)
    };
    (@handler $start:ident [$($branches:tt)*] { $($head:tt)+ } $handler:expr, $($rest:tt)*) => {
        $crate::select!(@read $start [$($branches)* { $($head)+ => $handler }] $($rest)*)
    };
    (@handler $start:ident [$($branches:tt)*] { $($head:tt)+ } $handler:expr) => {
        $crate::select!(@read $start [$($branches)* { $($head)+ => $handler }])
    };
    // These two rules choose which branch is polled first.
    (@biased $count:expr) => { 0 };
    (@random $count:expr) => { $crate::private::first_branch($count) };
    (biased; $($branches:tt)+) => { $crate::select!(@read biased [] $($branches)+) };
    ($($branches:tt)+) => { $crate::select!(@read random [] $($branches)+) };
}

/// Waits for several futures and returns their outputs, as in tokio. The futures are always polled in order.
///
/// ```
/// # futures_util::FutureExt::now_or_never(async {
/// assert_eq!(sim_tokio::join!(async { 1 }, async { "two" }), (1, "two"));
/// # }).expect("both are ready");
/// ```
#[macro_export]
macro_rules! join {
    ($(biased;)?) => { async {}.await };
    ($(biased;)? $($future:expr),+ $(,)?) => { $crate::private::join!($($future),+) };
}

/// Waits for several futures, and returns their outputs or the first error, like tokio's macro of the same name.
///
/// ```
/// # futures_util::FutureExt::now_or_never(async {
/// let both = sim_tokio::try_join!(async { Ok(1) }, async { Err::<u32, _>("no") });
/// assert_eq!(both, Err("no"));
/// # }).expect("both are ready");
/// ```
#[macro_export]
macro_rules! try_join {
    ($(biased;)?) => { async { ::std::result::Result::Ok(()) }.await };
    ($(biased;)? $($future:expr),+ $(,)?) => { $crate::private::try_join!($($future),+) };
}
