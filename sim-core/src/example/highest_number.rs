use sim_core::client::SingleReplyClient;
use sim_core::internal::example::MaxGossipNode;
use sim_core::subject::{OperationTable, OperationsOf, Property, Subject};

/// Exposes [`MaxGossipNode`] to scenarios, with one client operation that offers a number.
pub struct MaxGossipSubject;

impl Subject for MaxGossipSubject {
    type Protocol = MaxGossipNode;
    type Client = SingleReplyClient<MaxGossipNode>;

    const NAME: &'static str = "highest";
    const GUARANTEE: &'static str = "every node gets to know the highest number";
    const PROPERTIES: &'static [Property<Self>] = &[];
    const OPERATIONS: OperationsOf<Self> = OperationTable {
        names: &["offer"],
        draw: |_, scope, _, draw| draw.below(u64::from(scope.keys)),
        parse: |text, _| {
            let number = text.strip_prefix("offer ").and_then(|number| number.parse().ok());
            number.ok_or_else(|| "write `offer 7`".into())
        },
        ..OperationTable::NONE
    };
}
