//! A service with no code of its own: the generated simulation runs its stand-in.
