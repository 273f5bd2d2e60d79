package org.quorate.guest.remote.migration;

import org.quorate.model.remote.Admission;
import org.quorate.model.remote.GuestOwnership;
import org.quorate.model.remote.Remotes;
import org.quorate.model.remote.Tunnels;

/** What both sides of a remote migration use of the capabilities between clusters. */
public record ClusterLink(
    Remotes remotes,
    Tunnels tunnels,
    GuestOwnership claims,
    Admission admission,
    GuestRegistry registry) {}
