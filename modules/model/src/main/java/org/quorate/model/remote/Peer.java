package org.quorate.model.remote;

/**
 * The cluster that has sent a request.
 *
 * @param account the ID of the API token that it used, whose privileges limit everything that it
 *     sends
 */
public record Peer(RemoteName name, String account) {}
