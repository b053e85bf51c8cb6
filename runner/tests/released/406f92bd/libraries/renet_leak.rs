//! Confirms the leak in renet 2.0.1 without the simulator, with the default configuration.

use renet::{ConnectionConfig, DefaultChannel, RenetClient};

const ROUNDS: u32 = 5000;

/// Returns the round in which the receiver disconnects, and its reason.
fn exchange(channel: u8, duplicates: bool) -> Option<String> {
    let [mut sender, mut receiver] =
        [(); 2].map(|()| RenetClient::new(ConnectionConfig::default()));
    sender.set_connected();
    receiver.set_connected();
    for round in 1..=ROUNDS {
        let [older, newer] = [10, 2500].map(|size| {
            sender.send_message(channel, vec![0; size]);
            sender.get_packets_to_send()
        });
        // The newer message overtakes the older one, and its first slice may arrive again in between.
        let mut received = 0;
        for packet in newer.iter().chain(duplicates.then_some(&newer[0])).chain(&older) {
            receiver.process_packet(packet);
            while receiver.receive_message(channel).is_some() {
                received += 1;
            }
        }
        if let Some(reason) = receiver.disconnect_reason() {
            return Some(format!("round {round}: {reason}"));
        }
        assert_eq!(received, 2, "no message remains in the channel");
        for acknowledgement in receiver.get_packets_to_send() {
            sender.process_packet(&acknowledgement);
        }
    }
    None
}

fn main() {
    assert_eq!(exchange(DefaultChannel::ReliableOrdered.into(), true), None);
    assert_eq!(exchange(DefaultChannel::ReliableUnordered.into(), false), None);
    println!(
        "{}",
        exchange(DefaultChannel::ReliableUnordered.into(), true)
            .expect("the leak should exhaust the channel")
    );
}
