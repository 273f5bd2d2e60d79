package org.quorate.firewall.node;

import java.util.List;
import org.quorate.firewall.rules.AddressSet;
import org.quorate.firewall.rules.RequiredTraffic;
import org.quorate.model.NodeName;

/**
 * The addresses that a node's rules treat specially.
 *
 * @param detected the network of its own address
 * @param effective the alias {@code local_network}
 */
public record LocalNetwork(
    NodeName node,
    AddressSet detected,
    AddressSet effective,
    AddressSet management,
    List<RequiredTraffic> required) {}
