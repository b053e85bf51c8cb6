//! End-to-end tests of the command line: its output, the files that it writes, and its exit codes.

mod sandbox;

mod anywhere;
mod applications;
mod backups;
mod budgets;
mod checks;
mod checks_in_depth;
mod ending;
mod ending_scenarios;
mod evidence;
mod explains;
mod explores;
mod exports;
mod fair_shrinks;
mod faults;
mod former_items;
mod former_names;
#[cfg(unix)]
mod interactive;
mod learns;
mod lists;
mod measures;
mod migrations;
mod names;
mod native;
mod outputs;
mod own;
mod pages;
mod plays;
mod post_mortem;
mod protocol_endings;
mod released;
mod remarks;
mod replays;
mod reports;
mod results;
mod rewording;
mod round_trips;
mod sabotage;
mod scenarios;
mod schedules;
mod servers;
mod settings;
mod shards;
mod shrinks;
#[cfg(unix)]
mod signals;
mod streams;
mod suites;
mod summaries;
mod sweeps;
mod test_api;
mod usage;
mod verdicts;
mod zoo;
