package org.quorate.api.cluster;

import java.io.IOException;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.quorate.api.ApiException;
import org.quorate.api.Caller;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Request;
import org.quorate.api.Verb;
import org.quorate.clusterfs.client.ClusterFsClient;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.corosync.conf.CorosyncConf;
import org.quorate.corosync.renewal.NodeReport;
import org.quorate.model.NodeName;

/**
 * {@code GET /nodes/NODE/quorate/corosync}: the corosync.conf that a node's Corosync reads, and
 * whether it has quorum with it. Asked by a node that cannot join, of each of the others.
 */
public final class MemberConfiguration implements MethodSet {
  private final ClusterFiles files;
  private final ClusterState state;

  public MemberConfiguration(ClusterFiles files, ClusterFsClient clusterFs) {
    this(files, new ClusterState(clusterFs));
  }

  MemberConfiguration(ClusterFiles files, ClusterState state) {
    this.files = files;
    this.state = state;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.GET,
            path("{node}"),
            "A node's corosync.conf, for a node that was off while it changed.",
            Parameters.none(),
            Permission.nodesOnly(),
            call -> report()));
  }

  private static String path(String node) {
    return "/nodes/" + node + "/quorate/corosync";
  }

  private Map<String, Object> report() throws IOException {
    byte[] conf =
        files.local().orElseThrow(() -> ApiException.failed("this node is in no cluster"));
    ClusterInfo info = state.now();
    Map<String, Object> answer = new LinkedHashMap<>();
    answer.put("nodeid", Integer.toUnsignedString(info.nodeid()));
    answer.put("quorate", info.clustered() && info.quorate() ? 1 : 0);
    answer.put(
        "members",
        info.nodes().stream()
            .filter(ClusterNode::member)
            .map(node -> Integer.toUnsignedString(node.nodeid()))
            .toList());
    answer.put("corosync_conf", Base64.getEncoder().encodeToString(conf));
    return answer;
  }

  static Request question(NodeName node) {
    return new Request(Verb.GET, path(node.value()), Map.of(), Caller.LOCAL_ROOT);
  }

  /** Reads an answer; empty when it is none, or holds a file that cannot be used. */
  static Optional<NodeReport> read(NodeName node, Object data) {
    if (!(data instanceof Map<?, ?> answer)
        || !(answer.get("members") instanceof List<?> listed)
        || !(answer.get("corosync_conf") instanceof String file)) {
      return Optional.empty();
    }
    try {
      CorosyncConf conf = CorosyncConf.parse(Base64.getDecoder().decode(file));
      var unused = conf.configVersion() + conf.nodes().size() + conf.deviceVotes();
      Set<Integer> members =
          listed.stream().map(MemberConfiguration::id).collect(Collectors.toSet());
      boolean quorate = answer.get("quorate") instanceof Number number && number.intValue() == 1;
      return Optional.of(new NodeReport(node, id(answer.get("nodeid")), quorate, members, conf));
    } catch (IllegalArgumentException broken) {
      return Optional.empty();
    }
  }

  private static int id(@Nullable Object text) {
    return Integer.parseUnsignedInt(String.valueOf(text));
  }
}
