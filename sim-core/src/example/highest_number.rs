use sim_core::client::SingleReplyClient;
use sim_core::example::Highest;
use sim_core::subject::{Operations, OperationsOf, Property, Subject};

/// Exposes [`Highest`] to scenarios, with one client operation that offers a number.
pub struct HighestNumber;

impl Subject for HighestNumber {
    type Protocol = Highest;
    type Client = SingleReplyClient<Highest>;

    const NAME: &'static str = "highest";
    const PROMISE: &'static str = "every node gets to know the highest number";
    const PROPERTIES: &'static [Property<Self>] = &[];
    const OPERATIONS: OperationsOf<Self> = Operations {
        names: &["offer"],
        draw: |_, scope, _, draw| draw.below(u64::from(scope.keys)),
        parse: |text, _| {
            let number = text.strip_prefix("offer ").and_then(|number| number.parse().ok());
            number.ok_or_else(|| "write `offer 7`".into())
        },
        ..Operations::NONE
    };
}
