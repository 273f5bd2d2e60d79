package org.quorate.cluster.resync;

import java.io.IOException;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.quorate.cluster.config.ClusterFiles;
import org.quorate.cluster.config.ClusterState;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.corosync.conf.CorosyncConf;
import org.quorate.corosync.conf.InvalidConf;
import org.quorate.corosync.renewal.RenewalReport;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;

/**
 * {@code GET /nodes/NODE/quorate/corosync}: the corosync.conf that a node's Corosync reads, and
 * whether it has quorum with it. A node that cannot join requests this from each of the others.
 */
public final class MemberConfiguration {
  private final ClusterFiles files;
  private final ClusterState state;

  public MemberConfiguration(ClusterFiles files, ClusterState state) {
    this.files = files;
    this.state = state;
  }

  public Map<String, Object> report() throws IOException {
    byte[] conf =
        files
            .local()
            .orElseThrow(() ->
                new Refused(Message.of("cluster.standalone", "this node is not in a cluster")));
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

  /** Parses a response; empty if it is malformed. */
  static Optional<RenewalReport> read(NodeName node, Object data) {
    if (!(data instanceof Map<?, ?> answer)
        || !(answer.get("members") instanceof List<?> listed)
        || !(answer.get("corosync_conf") instanceof String file)) {
      return Optional.empty();
    }
    try {
      CorosyncConf conf = readable(Base64.getDecoder().decode(file));
      Set<Integer> members =
          listed.stream().map(MemberConfiguration::id).collect(Collectors.toSet());
      boolean quorate = answer.get("quorate") instanceof Number number && number.intValue() == 1;
      return Optional.of(new RenewalReport(node, id(answer.get("nodeid")), quorate, members, conf));
    } catch (IllegalArgumentException broken) {
      return Optional.empty();
    }
  }

  private static int id(@Nullable Object text) {
    return Integer.parseUnsignedInt(String.valueOf(text));
  }

  /** A node with an unusable file still counts as one that has responded. */
  private static CorosyncConf readable(byte[] file) {
    try {
      CorosyncConf conf = CorosyncConf.parse(file);
      var unused = conf.configVersion() + conf.nodes().size() + conf.deviceVotes();
      return conf;
    } catch (InvalidInput unusable) {
      return new InvalidConf(file).outline();
    }
  }
}
