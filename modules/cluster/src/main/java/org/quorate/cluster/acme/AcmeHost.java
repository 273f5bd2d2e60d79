package org.quorate.cluster.acme;

import java.nio.file.Path;
import java.time.InstantSource;
import java.util.function.BooleanSupplier;
import org.quorate.cluster.acme.challenge.ChallengePort;
import org.quorate.cluster.acme.challenge.DnsHooks;
import org.quorate.cluster.acme.client.CaNetwork;

/**
 * What an order uses of its node, besides /etc/pve.
 *
 * @param state a directory on the local disk
 * @param quorate whether /etc/pve is current and writable
 */
public record AcmeHost(
    CaNetwork network,
    ChallengePort port,
    DnsHooks hooks,
    Path state,
    BooleanSupplier quorate,
    InstantSource clock) {}
