package org.quorate.cluster.membership;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.quorate.cluster.join.JoinCheck;
import org.quorate.model.NodeName;
import org.quorate.model.Secret;
import tools.jackson.databind.JsonNode;

/**
 * The joining node's client for a cluster member, authenticated by that member's root password or
 * by a token.
 */
public final class JoinClient {
  private static final String TOKEN_JOIN = "/cluster/quorate/join";

  private final PeerClient peer;
  private final NodeName self;
  private final Optional<Secret> token;
  private final Secret secret;

  /** Whether the member recognizes nodes by their secret; a Proxmox VE node does not. */
  private boolean quorate;

  /** Whether a member has confirmed this node's admission. */
  private boolean entered;

  /**
   * @param peer logged in, unless there is a token
   * @param secret of this join attempt, by which the cluster recognizes the node
   */
  JoinClient(PeerClient peer, NodeName self, Optional<Secret> token, Secret secret) {
    this.peer = peer;
    this.self = self;
    this.token = token;
    this.secret = secret;
  }

  /** Fetches the cluster's description, without changing anything. */
  JoinCheck.Cluster describe() throws IOException, InterruptedException {
    if (token.isPresent()) {
      JsonNode answer = peer.post(TOKEN_JOIN, credentials("look"));
      quorate = true;
      return cluster(
          answer.path("apiversion").asInt(0), answer.path("information"), answer.path("guests"));
    }
    JsonNode information = peer.get("/cluster/config/join");
    quorate = information.path("quorate").asInt(0) == 1;
    return cluster(
        peer.get("/cluster/config/apiversion").asInt(0),
        information,
        peer.get("/cluster/resources?type=vm"));
  }

  private static JoinCheck.Cluster cluster(int version, JsonNode information, JsonNode guests) {
    List<JoinCheck.Member> members = new ArrayList<>();
    for (JsonNode node : information.path("nodelist")) {
      SortedMap<Integer, String> links = new TreeMap<>();
      for (int link = 0; link <= 7; link++) {
        String address = node.path("ring" + link + "_addr").asString("");
        if (!address.isEmpty()) {
          links.put(link, address);
        }
      }
      members.add(
          new JoinCheck.Member(
              node.path("name").asString(""), node.path("nodeid").asString(""), links));
    }
    Set<Integer> taken = new TreeSet<>();
    guests.forEach(guest -> taken.add(guest.path("vmid").asInt(0)));
    return new JoinCheck.Cluster(version, members, taken);
  }

  /** Requests admission: the node is in the cluster's configuration when this returns. */
  JsonNode enter(Map<String, String> options) throws IOException, InterruptedException {
    Map<String, String> parameters = new LinkedHashMap<>(options);
    parameters.put("apiversion", Integer.toString(JoinCheck.API_VERSION));
    JsonNode answer;
    if (token.isPresent()) {
      parameters.putAll(credentials("enter"));
      answer = peer.post(TOKEN_JOIN, parameters);
    } else {
      if (quorate) {
        parameters.put("secret", secret.reveal());
      }
      answer = peer.post("/cluster/config/nodes/" + self, parameters);
    }
    entered = true;
    return answer;
  }

  /** Withdraws the request: the cluster removes the node if it has admitted it. */
  void leave() throws IOException, InterruptedException {
    if (quorate) {
      var unused = peer.post(TOKEN_JOIN, credentials("leave"));
    } else if (entered) {
      var unused = peer.delete("/cluster/config/nodes/" + self);
    }
  }

  private Map<String, String> credentials(String step) {
    Map<String, String> parameters = new LinkedHashMap<>();
    parameters.put("step", step);
    parameters.put("node", self.value());
    parameters.put("secret", secret.reveal());
    token.ifPresent(text -> parameters.put("token", text.reveal()));
    return parameters;
  }
}
