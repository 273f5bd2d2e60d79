package org.quorate.offsite.source;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.quorate.model.NodeName;
import org.quorate.model.Quoted;
import org.quorate.model.Secret;
import org.quorate.offsite.sync.SyncMessages;
import org.quorate.tree.remote.GuestIdentity;
import org.quorate.tree.remote.RemoteApi;
import org.quorate.tree.remote.Tunnel;
import tools.jackson.databind.JsonNode;

/** Calls the other cluster's methods for the syncs of one guest. */
record SyncPeer(RemoteApi api, GuestIdentity guest) {
  /** The other cluster may first wait a minute for an earlier sync to end. */
  private static final Duration OPEN_LIMIT = Duration.ofSeconds(90);

  private static final Duration QUERY_LIMIT = Duration.ofSeconds(15);

  /** They are stored in {@code /etc/pve}. */
  private static final int WARNINGS_MAX = 4;

  private static final int WARNING_CHARS_MAX = 1000;

  private String path() {
    return "/cluster/remote-peer/syncs/" + guest;
  }

  /**
   * Connects to the node that keeps the replica.
   *
   * @param storages that cluster's names of those that the disks go to
   */
  Tunnel open(Set<String> storages) throws IOException, InterruptedException {
    Map<String, String> parameters = new HashMap<>();
    parameters.put("version", Integer.toString(SyncMessages.VERSION));
    if (!storages.isEmpty()) {
      parameters.put("storages", String.join(",", storages));
    }
    JsonNode answer = api.call("POST", path(), parameters, OPEN_LIMIT);
    return api.tunnel(
        new NodeName(answer.path("node").asString("")),
        Secret.of(answer.path("ticket").asString("")));
  }

  /** Whether this is the guest's newest recovery point there. */
  boolean has(String point) throws IOException, InterruptedException {
    return kept().point().equals(point);
  }

  RemoteSyncSource.Kept kept() throws IOException, InterruptedException {
    JsonNode answer = api.call("GET", path(), Map.of(), QUERY_LIMIT);
    return new RemoteSyncSource.Kept(
        answer.path("point").asString(""),
        Optional.of(answer.path("warnings"))
            .filter(JsonNode::isArray)
            .map(all ->
                all.valueStream()
                    .limit(WARNINGS_MAX)
                    .map(one -> Quoted.upTo(WARNING_CHARS_MAX, one.asString("")))
                    .toList()));
  }
}
