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
 * A cluster's door, as a node that wants in finds it at one of the members: opened by root's
 * password there or by a token.
 */
public final class JoinClient {
  private static final String TOKEN_JOIN = "/cluster/quorate/join";

  private final PeerClient peer;
  private final NodeName self;
  private final Optional<Secret> token;
  private final Secret secret;

  /** Whether the member knows nodes again by their secret; a Proxmox VE node does not. */
  private boolean quorate;

  /** Whether a member said that this node is in. */
  private boolean entered;

  /**
   * @param peer with a login, unless there is a token
   * @param secret of this attempt to join, by which the cluster knows the node again
   */
  JoinClient(PeerClient peer, NodeName self, Optional<Secret> token, Secret secret) {
    this.peer = peer;
    this.self = self;
    this.token = token;
    this.secret = secret;
  }

  /** Looks in; nothing changes. */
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

  /** Goes in: the node is in the cluster's configuration when this returns. */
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

  /** Takes it back: the cluster forgets the node, if it let it in. */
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
