//! A Reed–Solomon code, in which any `k` shards are enough to reconstruct a value.
//!
//! A value is split into `k` data shards. These are treated as the values of a polynomial of degree `k - 1` at the
//! points `0..k`. Disk `n` stores the polynomial's value at point `n`, so the first `k` disks hold the data itself and
//! the rest hold parity.

use sim_protocol_parts::prelude::*;

/// One erasure-coded shard of a 64-bit value. With `k` data shards, it holds `8 / k` bytes, rounded up.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[debug("{_0:x}")]
pub struct Shard(pub u64);

/// Exponent and logarithm tables for GF(256) with generator 2. The exponent table is stored twice in a row, so that a
/// sum of two logarithms can index it without being reduced modulo 255.
const TABLES: ([u8; 510], [u8; 256]) = {
    let (mut powers, mut logarithms) = ([0; 510], [0; 256]);
    let (mut power, mut at) = (1_u16, 0);
    while at < 255 {
        powers[at] = power as u8;
        powers[at + 255] = power as u8;
        logarithms[power as usize] = at as u8;
        power <<= 1;
        if power > 255 {
            power ^= 0x11d;
        }
        at += 1;
    }
    (powers, logarithms)
};

fn logarithm(number: u8) -> usize {
    usize::from(TABLES.1[usize::from(number)])
}

fn multiply(one: u8, other: u8) -> u8 {
    if one == 0 || other == 0 { 0 } else { TABLES.0[logarithm(one) + logarithm(other)] }
}

fn divide(one: u8, other: u8) -> u8 {
    if one == 0 { 0 } else { TABLES.0[logarithm(one) + 255 - logarithm(other)] }
}

/// Splits `value` into `k` data shards, each paired with its disk number.
pub(super) fn split(value: u64, k: usize) -> Vec<(u8, Shard)> {
    let bytes = value.to_le_bytes();
    let mut parts = bytes.chunks(8_usize.div_ceil(k));
    let mut part = || {
        let mut shard = [0; 8];
        let bytes = parts.next().unwrap_or_default();
        shard[..bytes.len()].copy_from_slice(bytes);
        Shard(u64::from_le_bytes(shard))
    };
    (0..=u8::MAX).take(k).map(|disk| (disk, part())).collect()
}

/// Computes the shard for `disk` from `k` other shards by Lagrange interpolation. In GF(256), addition and subtraction
/// are both XOR.
pub(super) fn shard(others: &[(u8, Shard)], disk: u8) -> Shard {
    if let Some((_, shard)) = others.iter().find(|(other, _)| *other == disk) {
        return *shard;
    }
    let mut bytes = [0; 8];
    for (one, shard) in others {
        let rest = || others.iter().map(|(other, _)| other).filter(|other| *other != one);
        let factor =
            rest().fold(1, |factor, other| divide(multiply(factor, disk ^ other), one ^ other));
        for (byte, part) in bytes.iter_mut().zip(shard.0.to_le_bytes()) {
            *byte ^= multiply(factor, part);
        }
    }
    Shard(u64::from_le_bytes(bytes))
}

/// Reconstructs a value from `k` of its shards. Mixing shards from different values produces garbage.
pub(super) fn join(shards: &[(u8, Shard)]) -> u64 {
    let length = 8_usize.div_ceil(shards.len());
    let data = (0..=u8::MAX).take(shards.len()).map(|disk| shard(shards, disk).0.to_le_bytes());
    let mut bytes = data.flat_map(|part| part.into_iter().take(length));
    u64::from_le_bytes(std::array::from_fn(|_| bytes.next().unwrap_or_default()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn any_k_shards_restore_the_value_and_fewer_do_not() {
        let value = 0x0123_4567_89ab_cdef;
        for (k, disks) in [(1, 2), (2, 4), (3, 6), (4, 6), (5, 8), (8, 12), (12, 16)] {
            let data = split(value, k);
            let all: Vec<_> = (0..disks).map(|disk| (disk, shard(&data, disk))).collect();
            for first in 0..all.len() {
                let some: Vec<_> = (0..k).map(|at| all[(first + at) % all.len()]).collect();
                assert_eq!(join(&some), value, "{k} of {disks} disks, from {first} on");
                assert!(k == 1 || 8 % k > 0 || join(&some[1..]) != value, "one is missing");
            }
        }
    }

    #[test]
    fn shards_of_two_values_restore_neither() {
        let [old, new] = [7, 1_000_001].map(|value| split(value, 2));
        let mixed = join(&[(0, shard(&old, 0)), (3, shard(&new, 3))]);
        assert!(![7, 1_000_001].contains(&mixed), "{mixed}");
    }
}
