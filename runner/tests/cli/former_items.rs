//! Checks at compile time that the former names of Rust items, which rustdoc hides, work without a warning.

#![deny(deprecated)]
#![allow(unused_imports, reason = "the compiler checks that these names exist")]

use sim_core::adversary::{Forge as _, How as _, Lie as _};
use sim_core::chance::{Chance as _, Delay as _};
use sim_core::check::consistency::{
    Fate as _, Keeps as _, Kind as _, Level as _, ListAppend as _, ReadingOf as _,
    Transactions as _,
};
use sim_core::check::linearizable::{Entry as _, Misfit as _, Placed as _};
use sim_core::check::workload::{
    Bank as _, Counter as _, Echoes as _, Elements as _, Forks as _, Ids as _, Log as _, Queue as _,
};
use sim_core::check::{Goal as _, Judge as _, Judgement as _, Remembers as _, Shortcut as _};
use sim_core::client::{Answer as _, Expected as _, OneReply as _, Pace as _, Scripted as _};
use sim_core::context::Lift as _;
use sim_core::counters::Counters as _;
use sim_core::decide::{Decider as _, Left as _, Parcel as _, Sent as _, StepBegun as _};
use sim_core::engine::{
    Amount as _, Demand as _, Facts as _, Load as _, OnTask as _, Operation as _, Plan as _,
    PropertyFacts as _, QuantityFacts as _, Runnable as _, Tense as _, Terms as _, TermsOf as _,
    TracedNodes as _, Tracer as _, Unit as _,
};
use sim_core::events::{
    Follower as _, Process as _, Records as _, State as _, Undelivered as _, Untyped as _,
};
use sim_core::example::{Highest as _, HighestNumber as _};
use sim_core::explore::{
    Alone as _, Budget as _, Crew as _, Ending as _, Found as _, Limits as _, Model as _,
    Progress as _, Unexplorable as _, Workers as _,
};
use sim_core::fault::{Ailment as _, Family as _, Outage as _, Targets as _};
use sim_core::files::{Call as _, Files as _};
use sim_core::hash::{Names as _, Unordered as _};
use sim_core::history::{Moment as _, Reading as _};
use sim_core::id::Seat as _;
use sim_core::process::DiskFailed as _;
use sim_core::protocol::{DiskDone as _, Found as _, Kind as _, Medium as _, Recovered as _};
use sim_core::rng::{Draw as _, Key as _, Keys as _};
use sim_core::schedule::{Chosen as _, ChosenFate as _, Schedule as _, StepName as _};
use sim_core::scheduler::{Due as _, PutsOff as _};
use sim_core::sim::{Reseed as _, Setup as _};
use sim_core::subject::{
    AskedOf as _, Check as _, Finding as _, Forgery as _, Gauge as _, GoalOf as _, JudgeOf as _,
    Law as _, Operations as _, Point as _, Quantity as _, Scheduler as _, Scope as _, ToldOf as _,
};
use sim_core::swarm::{
    Aim as _, AtMost as _, Clogs as _, Decay as _, Disks as _, Liars as _, Outages as _,
    Partitions as _, Priorities as _, Shape as _, Swarm as _, Traps as _,
};
use sim_core::trace::{Cause as _, Happening as _, Trace as _, Undelivered as _};
use sim_core::trap::{Blow as _, Tampering as _, Trap as _};
use sim_core::units::{Between as _, Drift as _, Ppm as _, Shift as _, UnitError as _};
use sim_core::world::{
    ClockError as _, Limits as _, Pace as _, Regions as _, Traffic as _, World as _,
};
use sim_core::{Fate as _, Seat as _, Setup as _, Status as _};
use sim_protocols::ben_or::{
    BenOr as _, BinaryConsensus as _, Decides as _, Escape as _, OneVote as _, Value as _,
};
use sim_protocols::bracha::{
    Bracha as _, Broadcast as _, Id as _, OneReadyValue as _, ReliableBroadcast as _,
};
use sim_protocols::byzantine_generals::{
    ByzantineGenerals as _, Decided as _, LoyalCommanderObeyed as _, Messages as _, Order as _,
    SameOrder as _,
};
use sim_protocols::cache::{
    Cache as _, CopiesAgree as _, DistributedCache as _, InvalidationIsFinal as _,
    LeasesAreNew as _, Level as _, OnItsReplicas as _, ServedInTime as _, ServedIsCommitted as _,
};
use sim_protocols::causal_memory::{
    AnsweredIsKept as _, CausalMemory as _, CausallyConsistent as _, CausesFirst as _,
    HandedOver as _, NothingUnseenIsLost as _, OneWritePerDot as _, Past as _, Resolve as _,
    SeenIsReplaced as _, Told as _, WrittenOnce as _,
};
use sim_protocols::causal_store::{
    AnsweredIsKept as _, Branch as _, CausalKv as _, HasSeen as _, NothingUnseenIsLost as _,
    OneValuePerDot as _, OverwrittenStaysAway as _, ShowsWhatWasSeen as _, SideBySide as _,
    Told as _, Write as _, WrittenOnce as _,
};
use sim_protocols::circuit_breaker::{
    Attempt as _, BacksOff as _, Breaker as _, Circuit as _, ClosesWhenAnswered as _,
    LeftAlone as _, OpensForAReason as _, Outcome as _, OutcomeIsTrue as _, PaidOnce as _,
    Pay as _, Payments as _, Recovers as _, Service as _, Shielded as _,
};
use sim_protocols::clocks::{
    Clocks as _, FinalStamps as _, Hybrid as _, HybridIsLatestReading as _, HybridNearWall as _,
    HybridOrder as _, Input as _, Lamport as _, LamportOrder as _, LogicalClocks as _, Stamp as _,
    Vector as _, VectorOrder as _,
};
use sim_protocols::consistent_hashing::{
    ChangesAreKept as _, ChangesOnce as _, ConsistentHashing as _, CountsTheAffected as _,
    Keeper as _, MovesLittle as _, ReplicasDiffer as _,
};
use sim_protocols::crdt::{
    AdditionsWin as _, CountedOnce as _, CountsWhatItKnows as _, Dots as _,
    NothingIsForgotten as _, OneUpdatePerDot as _, ReplicatedData as _, SameState as _,
    SameUpdatesSameState as _, Spread as _, Stamp as _, State as _, Tally as _, Write as _,
    WritesTakeEffect as _,
};
use sim_protocols::dynamo::{
    AcknowledgedIsHeld as _, Ask as _, Copies as _, Dynamo as _, HasSeen as _, Level as _,
    MembersAreUp as _, NothingIsForgotten as _, NothingUnseenIsLost as _, OneVersionPerWrite as _,
    Placement as _, PlacesByWeight as _, RefusedHasNoEffect as _, Replicated as _,
    ReplicatedRing as _, SameRing as _, Told as _, UpToDate as _, Write as _,
};
use sim_protocols::erasure_code::{
    ErasureCode as _, Node as _, Quorums as _, Restorable as _, Task as _,
};
use sim_protocols::gossip::{
    AnsweredIsKept as _, Copies as _, Copy as _, Gossip as _, GossipMap as _,
    GossipsWithOthers as _, Item as _, RumoursEnd as _, SameCopies as _, Spread as _, Stop as _,
    Stored as _, VersionsNeverRegress as _, WrittenOnce as _,
};
use sim_protocols::hash_ring::{
    Change as _, Entry as _, HashRing as _, Keeper as _, MovesLittle as _, OneAtATime as _,
    Place as _, Settled as _, ShardedKv as _,
};
use sim_protocols::kademlia::{
    BucketsInOrder as _, ClosestAreAsked as _, Copy as _, DistributedHashTable as _, Found as _,
    Heard as _, Id as _, Kademlia as _, LiveAreKept as _, Number as _, Progress as _, Purpose as _,
    Replicated as _, Seen as _, StoredAtClosest as _, Table as _,
};
use sim_protocols::kraft::{
    Change as _, ControlledPartition as _, InSync as _, Kraft as _, OfBrokers as _, Partition as _,
};
use sim_protocols::lock_manager::{
    LockManager as _, LockedStore as _, Locks as _, NoCircle as _, Owner as _, Token as _,
    TokensGrow as _, Unlocked as _,
};
use sim_protocols::lock_service::{
    ByTheRules as _, Change as _, Counted as _, Holder as _, LockService as _, Manager as _,
    NewestToken as _, OneHolder as _, OneTable as _, ReplicatedLocks as _, Table as _, Token as _,
    TokensGrow as _, Unlocked as _, WaitsItsTime as _, Wanted as _,
};
use sim_protocols::multi_paxos::{
    AcknowledgedIsChosen as _, CountsItsOwnBallot as _, MultiPaxosKv as _, OneLog as _,
    PromisesAreKept as _,
};
use sim_protocols::mvcc::{
    Collected as _, MultiVersionStore as _, Mvcc as _, OpenSnapshotsAreKept as _, Session as _,
    SnapshotReads as _, Told as _, Versions as _,
};
use sim_protocols::nakamoto::laws::Race as _;
use sim_protocols::nakamoto::{
    Coin as _, FairShare as _, FirstSeenKept as _, Header as _, MostWork as _, Nakamoto as _,
    OneChain as _, ProofOfWork as _, ShippedGoodsStayPaid as _, ShipsWhenConfirmed as _,
    SpentOnce as _, Strategy as _, Ties as _, Tree as _,
};
use sim_protocols::paxos::{
    AnsweredIsChosen as _, ChosenStays as _, Learned as _, PromisesKept as _, SingleDecree as _,
};
use sim_protocols::pbft::{
    Auth as _, EqualReplies as _, Executions as _, InOrder as _, Mark as _, OneCertificate as _,
    OneProposal as _, PatienceReturns as _, PbftKv as _, Sealed as _, Sequence as _, Stable as _,
    State as _, Statement as _, Status as _, WaterMarks as _,
};
use sim_protocols::percolator::{
    Fate as _, LocksLast as _, OneFate as _, Percolator as _, Read as _, SnapshotStore as _,
    TimestampsGrow as _, Transactor as _, Unlocked as _,
};
use sim_protocols::primary_backup::{
    AnsweredIsKept as _, InStep as _, PrimaryBackup as _, PrimaryBackupKv as _,
};
use sim_protocols::query_tasks::{
    Attempt as _, Exchange as _, OutputsExist as _, QueryTasks as _, Retry as _, Rows as _,
    Run as _, Sum as _, Total as _,
};
use sim_protocols::quorum_store::{
    AnsweredIsHeld as _, AnswersNeverRegress as _, Level as _, QuorumKv as _, Quorums as _,
    Stored as _, VersionsNeverRegress as _,
};
use sim_protocols::raft::{
    AcknowledgedIsCommitted as _, Action as _, Claim as _, CommitMonotone as _,
    Configurations as _, Content as _, CountsItsOwnTerm as _, Disk as _, LeaseIsExclusive as _,
    Members as _, Node as _, OneChangeAtATime as _, Order as _, RaftKv as _, Reads as _,
    Resend as _, SnapshotIsThePrefix as _, Standing as _,
};
use sim_protocols::regions::{
    Ask as _, Asked as _, Atomic as _, Claim as _, CommittedIsFinal as _, HasSeen as _, Home as _,
    LeaseIsExclusive as _, Linearizable as _, OneHome as _, OneShard as _, Part as _,
    ReadsItsWrites as _, Regions as _, Replicated as _, Rows as _, Shard as _, StaysInRegion as _,
    Survives as _, Update as _, Updated as _, WithinBound as _, Write as _,
};
use sim_protocols::registry::{
    Change as _, Discovered as _, Discovery as _, Leased as _, List as _, Remembers as _,
    ServiceDiscovery as _, UpToDate as _,
};
use sim_protocols::replicated_log::{
    AcknowledgedIsKept as _, AllInSync as _, AppendedOnce as _, End as _, NoGaps as _,
    PartitionLog as _, ReadIsKept as _, ReplicatedLog as _, SameBelowHighWatermark as _,
    Stored as _,
};
use sim_protocols::retries::{
    BacksOff as _, Outcome as _, RetriedCalls as _, Retries as _, TriesEnough as _,
};
use sim_protocols::saga::{
    AllOrNothing as _, AllSettled as _, DoneOnce as _, Entry as _, Isolated as _,
    KindsOfTrips as _, LastFirst as _, Name as _, Node as _, Saga as _, Sagas as _, Settled as _,
    Trip as _, Trips as _,
};
use sim_protocols::shared_text::{
    AnsweredIsKept as _, Change as _, CollaborativeText as _, Configures as _, Editor as _,
    FewTombstones as _, KeepsItsPlace as _, Name as _, OneEditPerName as _, SameEditsSameText as _,
    SharedText as _, ShowsWhatWasTyped as _, Side as _, Spread as _, WordsStayWhole as _,
    WrittenTogether as _,
};
use sim_protocols::swim::{
    Accuracy as _, Completeness as _, Detector as _, HelpersAreAlive as _, Membership as _,
    News as _, OwnIncarnation as _, Status as _, Swim as _, Targets as _, TimeToRefute as _,
    View as _, ViewsNeverRegress as _, What as _,
};
use sim_protocols::table_commits::{
    Attempt as _, Engine as _, File as _, FilesExist as _, Store as _, TableCommits as _,
};
use sim_protocols::transfers::{
    Accounts as _, Bank as _, NeverOverdrawn as _, Prepared as _, Settled as _, Shard as _,
    Transfers as _,
};
use sim_protocols::two_phase_commit::{
    Atomic as _, AtomicCommit as _, NoLoneDecision as _, Resolved as _, TrueAnswers as _,
    TwoPhaseCommit as _, Unanimous as _, VotesLast as _,
};
use sim_protocols::write_ahead_log::{
    AnsweredIsKept as _, LogStaysShort as _, LoggedKv as _, RecoversThePast as _,
};
use sim_runner::catalogue::{
    Asked as _, Begun as _, Cut as _, Entry as _, Notes as _, Prepared as _, Retraced as _,
    Runnable as _, SpeltOut as _, Worker as _,
};
use sim_runner::coverage::Reached as _;
use sim_runner::determinism::Parting as _;
use sim_runner::history::How as _;
use sim_runner::kept::{Decisions as _, Departure as _, Event as _, Trail as _};
use sim_runner::measure::{Measure as _, Reading as _, Sort as _};
#[expect(clippy::disallowed_types, reason = "the path is released")]
use sim_runner::outcome::Outcome as _;
use sim_runner::outcome::{Operations as _, Served as _};
use sim_runner::parts::client::{MayBeRead as _, StaysWithIt as _};
use sim_runner::parts::copies::{HasCopy as _, SameCopies as _};
use sim_runner::parts::dots::Dots as _;
use sim_runner::parts::machine::Machine as _;
use sim_runner::parts::measured::Measured as _;
use sim_runner::parts::prelude::{
    Chance as _, Check as _, Delay as _, Draw as _, Forgery as _, Gauge as _, Goal as _,
    Judge as _, Judgement as _, Kind as _, Law as _, OneReply as _, Operations as _, Point as _,
    Quantity as _, Recovered as _, Scope as _, Seat as _,
};
use sim_runner::parts::queues::InOrder as _;
use sim_runner::parts::replica::{Awaited as _, Held as _, SameLog as _, Seen as _};
use sim_runner::parts::replies::{Accountable as _, ReplyFits as _};
use sim_runner::parts::ring::Places as _;
use sim_runner::parts::state::State as _;
use sim_runner::parts::testing::Alone as _;
use sim_runner::parts::waiting::Waiting as _;
use sim_runner::run_trace::source_locations::Lines as _;
use sim_runner::run_trace::{
    Chain as _, Chronicle as _, End as _, Excerpt as _, Lines as _, Part as _, WORLD as _,
    What as _,
};
use sim_runner::scenario::{
    Ask as _, Configs as _, Decision as _, Expect as _, Explore as _, Knobs as _, Least as _,
    Outline as _, Seeds as _, Source as _,
};
use sim_runner::signature::Signature as _;
use sim_runner::story::{States as _, StoryOptions as _};
use sim_runner::summary::{Failures as _, Reached as _, Summary as _, Undecided as _, Way as _};
use sim_runner::sweep::Plan as _;
use sim_runner::variation::{Decision as _, Variation as _};
use sim_runner::vocabulary::Vocabulary as _;
use sim_workloads::prelude::{DiskDone as _, Goal as _, Kind as _, Recovered as _};
