package org.quorate.cluster.membership;

import java.util.Optional;
import java.util.SortedMap;
import org.quorate.cluster.pki.Fingerprint;
import org.quorate.corosync.conf.LinkAddress;
import org.quorate.model.Secret;

/**
 * The arguments of {@code pvecm add}.
 *
 * @param host any member, by name or address
 * @param password of root there; empty with a token
 * @param links this host's addresses; none to choose those in the members' networks
 * @param force replaces a failed node of this name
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
