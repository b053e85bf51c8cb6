//! The networks of a service, and its names and addresses on them.

use std::collections::BTreeMap;
use std::net::{Ipv4Addr, Ipv6Addr};

use crate::context::Context;
use crate::definition::Definition;
use crate::item::Item;
use crate::{Diagnostic, Service, keys};

/// A service's connection to a network.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Attachment {
    /// The name by which Docker knows the network, such as `shop_default`.
    pub network: String,
    /// The further names that the service has on this network.
    pub aliases: Vec<String>,
    /// Whether the network has no way to the outside.
    pub is_internal: bool,
}

impl Attachment {
    fn new(network: impl Into<String>) -> Self {
        Self { network: network.into(), aliases: Vec::new(), is_internal: false }
    }

    /// Connects to the network that has this key in the project. See `setNameFromKey` in compose-go's `loader/normalize.go`.
    fn to(root: &Item, project: &str, key: &str) -> Result<Self, Diagnostic> {
        let usual = format!("{project}_{key}");
        let Some(network) = root.get("networks").and_then(|it| it.entry(key)) else {
            return Ok(Self::new(usual));
        };
        let is_external = network.get("external").is_some_and(|it| it.boolean() != Ok(false));
        let name = network.get("name").or_else(|| network.get("external.name"));
        let name = name.map(Item::text).transpose()?;
        let name = name.filter(|it| !it.is_empty()).or_else(|| is_external.then_some(key));
        let is_internal = network.get("internal").map_or(Ok(false), Item::boolean)?;
        Ok(Self { is_internal, ..Self::new(name.unwrap_or(&usual)) })
    }

    /// Whether containers can look each other up on this network. Docker's own bridge has no names; see `updateNetworkConfig`
    /// in Moby's `daemon/container_operations.go`.
    #[must_use]
    pub fn has_names(&self) -> bool {
        self.network != BRIDGE
    }
}

pub(crate) fn read(
    cx: &mut Context,
    (root, project): (&Item, &str),
    definition: &Definition,
    service: &mut Service,
) -> Result<(), Diagnostic> {
    let container_name = definition.text("container_name")?;
    service.add_alias(container_name.as_deref().unwrap_or_default());
    service.container_name =
        container_name.unwrap_or_else(|| format!("{project}-{}-1", service.name));
    let mut addressed_network = None;
    for network in definition.named("networks")? {
        if &*network.key != "default" {
            root.declaration("networks", &network.key, &network.at)?;
        }
        keys::ATTACHMENT.check(cx, &network)?;
        let aliases = network.get("aliases").map_or(Ok(Vec::new()), Item::texts)?;
        aliases.iter().for_each(|alias| service.add_alias(alias));
        service
            .networks
            .push(Attachment { aliases, ..Attachment::to(root, project, &network.key)? });
        let Some(item) = network.get("ipv4_address").filter(|item| item.text() != Ok("")) else {
            continue;
        };
        let address = item.text()?.parse().map_err(|_| item.expected(ADDRESS))?;
        if *addressed_network.get_or_insert_with(|| network.key.clone()) == network.key {
            service.address = Some(address);
        } else {
            cx.ignore(&item.at, "a second `ipv4_address`");
        }
    }
    if service.networks.is_empty() {
        // See `normalizeNetworks` in compose-go's `loader/normalize.go`.
        service.networks.extend(match definition.text("network_mode")?.as_deref() {
            None => Some(Attachment::to(root, project, "default")?),
            Some("none") => None,
            Some("default") => Some(Attachment::new(BRIDGE)),
            Some(name) => Some(Attachment::new(name)),
        });
    } else if let Some(mode) = definition.get("network_mode") {
        cx.ignore(&mode.at, "`network_mode` beside `networks`");
    }
    // This is the order of `Endpoint.Less` in Moby's `daemon/libnetwork/sandbox.go`.
    service.networks.sort_by_key(|it| (it.is_internal, it.network.clone()));
    // See `buildPortsRelatedCreateEndpointOptions` in Moby's `daemon/network.go`.
    if let Some(ports) = definition.get("ports").filter(|_| !service.published_ports.is_empty())
        && service.networks.iter().all(|it| it.is_internal)
    {
        let what = "Docker publishes no port of a service whose networks are all internal";
        cx.warn(&ports.at, what, "add a network that is not, or remove `ports`");
        service.published_ports.clear();
    }
    for entry in definition.named("extra_hosts")? {
        read_host(cx, &entry, &mut service.extra_hosts)?;
    }
    Ok(())
}

pub(crate) fn check_duplicates(
    definitions: &[Definition],
    services: &[Service],
) -> Result<(), Diagnostic> {
    let mut owners = BTreeMap::new();
    for (definition, service) in definitions.iter().zip(services) {
        let claims = [
            ("networks", "address", service.address.map(|address| address.to_string())),
            ("container_name", "container name", definition.text("container_name")?),
        ];
        for (key, kind, value) in claims {
            if let Some((item, value)) = definition.get(key).zip(value)
                && let Some(owner) = owners.insert((key, value.clone()), &service.name)
            {
                let what =
                    format!("`{owner}` and `{}` both have the {kind} `{value}`", service.name);
                return Err(item.at.diagnostic(what, format!("give each service its own {kind}")));
            }
        }
    }
    Ok(())
}

fn read_host(
    cx: &mut Context,
    entry: &Item,
    hosts: &mut Vec<(String, Ipv4Addr)>,
) -> Result<(), Diagnostic> {
    let invalid = || {
        entry.at.diagnostic(
            "invalid entry in `extra_hosts`",
            format!("write `NAME=ADDRESS`, with {ADDRESS}"),
        )
    };
    let (name, addresses) = if entry.is_null() {
        let (name, addresses) = entry.key.split_once(['=', ':']).ok_or_else(invalid)?;
        (name, addresses.split(',').map(String::from).collect())
    } else {
        (&*entry.key, entry.texts()?)
    };
    if name.is_empty() || name.contains(char::is_whitespace) {
        return Err(invalid());
    }
    for address in addresses {
        let address = address.trim_matches(['[', ']']);
        if address == "host-gateway" || address.parse::<Ipv6Addr>().is_ok() {
            cx.ignore(&entry.at, "`extra_hosts` with `host-gateway` or IPv6");
        } else {
            hosts.push((name.into(), address.parse().map_err(|_| invalid())?));
        }
    }
    Ok(())
}

const BRIDGE: &str = "bridge";
const ADDRESS: &str = "an address such as `10.0.0.2`";
