//! Recorded editing sessions in the format of `github.com/josephg/editing-traces`.

use sim_protocol_parts::prelude::*;

/// A recorded editing session.
pub(crate) struct EditingTrace {
    /// The edits, in order.
    pub(crate) patches: Vec<Patch>,
    /// The final text.
    pub(crate) end: String,
}

/// An edit, consisting of a position, the number of characters to delete there, and the text to insert.
#[derive(Deserialize)]
pub(crate) struct Patch(pub(crate) u32, pub(crate) u32, pub(crate) String);

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct TraceFile {
    start_content: String,
    end_content: String,
    txns: Vec<Transaction>,
}

#[derive(Deserialize)]
struct Transaction {
    patches: Vec<Patch>,
}

impl EditingTrace {
    /// Loads a trace from a JSON file.
    pub(crate) fn read(path: &str) -> Result<Self, String> {
        let bytes = std::fs::read(path).map_err(|error| format!("{path}: {error}"))?;
        if bytes.starts_with(&[0x1f, 0x8b]) {
            return Err(format!("{path} is compressed: `gunzip --keep {path}` unpacks it"));
        }
        let file: TraceFile = serde_json::from_slice(&bytes)
            .map_err(|error| format!("{path} is not an editing trace: {error}"))?;
        let mut patches = vec![Patch(0, 0, file.start_content)];
        patches.extend(file.txns.into_iter().flat_map(|transaction| transaction.patches));
        Ok(Self { patches, end: file.end_content })
    }

    /// Generates a synthetic trace. Text is typed in bursts at a cursor that usually moves only a short distance. Three
    /// in ten keystrokes are backspaces, as in the real `automerge-paper` trace.
    pub(crate) fn generate(keystrokes: usize) -> Self {
        // Knuth's linear congruential generator.
        let mut state = 1_u64;
        let mut below = |most: usize| {
            state = state
                .wrapping_mul(6_364_136_223_846_793_005)
                .wrapping_add(1_442_695_040_888_963_407);
            (state >> 33) as usize % most
        };
        // A gap buffer: the text before the cursor, and the text after it in reverse order.
        let (mut before, mut behind) = (String::new(), String::new());
        let mut patches = Vec::new();
        while patches.len() < keystrokes {
            if below(20) == 0 {
                let reach = if below(1_000) == 0 { before.len() + behind.len() } else { 200 };
                let length = below(reach + 1);
                let (from, to) = if below(2) == 0 {
                    (&mut before, &mut behind)
                } else {
                    (&mut behind, &mut before)
                };
                to.extend((0..length).map_while(|_| from.pop()));
            }
            let at = |before: &String| u32::try_from(before.len()).expect("a text of 4 GB at most");
            if below(10) < 3 && before.pop().is_some() {
                patches.push(Patch(at(&before), 1, String::new()));
            } else {
                let letter = b"etaoin shrdlu"[below(13)];
                patches.push(Patch(at(&before), 0, char::from(letter).into()));
                before.push(letter.into());
            }
        }
        before.extend(behind.chars().rev());
        Self { patches, end: before }
    }
}
