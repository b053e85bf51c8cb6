//! The exercises are a part of the program, also those that are added.

fn main() {
    println!("cargo::rerun-if-changed=learn/exercises");
}
