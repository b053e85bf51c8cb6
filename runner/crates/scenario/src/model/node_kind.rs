//! What the nodes of a scenario are.

use sim_core::internal::subject::MachinePrograms;

/// The kind of a scenario's nodes. The protocol reports it while the scenario is compiled, so nothing has to look for it in
/// the YAML.
#[non_exhaustive]
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub enum NodeKind {
    /// Code in this process: a state machine, an `async fn` or a tokio service.
    #[default]
    InProcess,
    /// A program that exchanges Maelstrom's messages.
    Program,
    /// A Linux machine. Contains the kinds of programs that the machines have together.
    Linux(MachinePrograms),
}

impl NodeKind {
    /// Whether the nodes are Linux machines.
    #[must_use]
    pub const fn is_linux(self) -> bool {
        matches!(self, Self::Linux(_))
    }

    /// Returns the programs of the Linux machines. Other kinds of nodes have none of them.
    #[must_use]
    pub fn programs(self) -> MachinePrograms {
        if let Self::Linux(programs) = self { programs } else { MachinePrograms::default() }
    }
}
