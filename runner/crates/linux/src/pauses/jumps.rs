//! Evaluates short jumps. Most traps in polling loops replace one, and a single step would cost more than the trap itself.

/// The opcode and the displacement take one byte each.
const LENGTH: u64 = 2;

/// Returns whether the instruction with this first byte jumps, or `None` if it is not a short jump.
///
/// The conditions are in the Intel SDM, volume 1, appendix B. An odd opcode negates the condition of the preceding one.
pub(super) fn is_taken(opcode: u8, eflags: u64) -> Option<bool> {
    let [carry, parity, zero, sign, overflow] = [0, 2, 6, 7, 11].map(|bit| eflags >> bit & 1 == 1);
    let is_less = sign != overflow;
    let conditions = [overflow, carry, zero, carry || zero, sign, parity, is_less, is_less || zero];
    match opcode {
        0x70..=0x7f => Some(conditions[usize::from(opcode - 0x70) / 2] == opcode.is_multiple_of(2)),
        0xeb => Some(true),
        _ => None,
    }
}

/// Returns where the short jump at `address` leads. Pass a displacement of 0 if it is not taken.
pub(super) const fn target(address: u64, displacement: u8) -> u64 {
    (address + LENGTH).wrapping_add_signed(displacement.cast_signed() as i64)
}

#[cfg(test)]
mod tests {
    use iced_x86::{Decoder, DecoderOptions, Mnemonic};

    use super::*;

    #[test]
    fn each_jump_does_what_its_mnemonic_says_after_a_comparison() {
        let values = [0, 1, 3, 127, 128, 255_u8];
        for (a, b) in values.into_iter().flat_map(|a| values.map(|b| (a, b))) {
            let (x, y) = (a.cast_signed(), b.cast_signed());
            let (difference, overflow) = x.overflowing_sub(y);
            let is_even = difference.count_ones().is_multiple_of(2);
            let flags = [
                (a < b, 1),
                (is_even, 4),
                (a == b, 0x40),
                (difference < 0, 0x80),
                (overflow, 0x800),
            ];
            let eflags = flags.iter().map(|(is_set, mask)| u64::from(*is_set) * mask).sum();
            for opcode in 0..=u8::MAX {
                let jump = Decoder::with_ip(64, &[opcode, a], 1_000, DecoderOptions::NONE).decode();
                let expected = match jump.mnemonic() {
                    Mnemonic::Jmp => true,
                    Mnemonic::Jo => overflow,
                    Mnemonic::Jno => !overflow,
                    Mnemonic::Jb => a < b,
                    Mnemonic::Jae => a >= b,
                    Mnemonic::Je => a == b,
                    Mnemonic::Jne => a != b,
                    Mnemonic::Jbe => a <= b,
                    Mnemonic::Ja => a > b,
                    Mnemonic::Js => difference < 0,
                    Mnemonic::Jns => difference >= 0,
                    Mnemonic::Jp => is_even,
                    Mnemonic::Jnp => !is_even,
                    Mnemonic::Jl => x < y,
                    Mnemonic::Jge => x >= y,
                    Mnemonic::Jle => x <= y,
                    Mnemonic::Jg => x > y,
                    _ => {
                        assert_eq!(is_taken(opcode, eflags), None);
                        continue;
                    }
                };
                assert_eq!(is_taken(opcode, eflags), Some(expected), "{opcode:#x} after {a} - {b}");
                assert_eq!(target(1_000, a), jump.near_branch_target());
            }
        }
    }
}
