package org.quorate.cluster.membership;

import java.util.Optional;
import java.util.SortedMap;
import org.quorate.cluster.pki.Fingerprint;
import org.quorate.corosync.conf.LinkAddress;
import org.quorate.model.Secret;

/**
 * What {@code pvecm add} was given.
 *
 * @param host any member, by name or address
 * @param password of root there; empty with a token
 * @param links this host's addresses; none to choose those in the members' networks
 * @param force takes the place of a node of this name that is gone
 */
public record JoinRequest(
    String host,
    Fingerprint fingerprint,
    Secret password,
    Optional<Secret> token,
    SortedMap<Integer, LinkAddress> links,
    Optional<Integer> nodeId,
    int votes,
    boolean force) {}
