package org.quorate.api.cluster;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.quorate.api.Answering;
import org.quorate.api.Call;
import org.quorate.api.ChangeScope;
import org.quorate.api.Handler;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.cluster.config.ClusterFiles;
import org.quorate.cluster.join.JoinCheck;
import org.quorate.cluster.link.LinkOptions;
import org.quorate.cluster.membership.ClusterFormation;
import org.quorate.cluster.membership.JoinAdmission;
import org.quorate.corosync.conf.ConfNode;
import org.quorate.corosync.conf.CorosyncConf;
import org.quorate.model.NodeName;

/** {@code /cluster/config/**}: creates and joins a cluster, and lists and changes its nodes. */
public final class ClusterConfigMethods implements MethodSet {
  record CorosyncNodeRow(
      NodeName node, NodeName name, String nodeid, @JsonProperty("quorum_votes") String votes) {}

  private static final String ROOT = "/cluster/config";
  static final Type NODE_ID = Type.integer(1, ConfNode.KNET_NODE_ID_MAX);
  static final Type VOTES = Type.integer(0, 1000);

  private final ClusterFiles files;
  private final NodeName self;
  private final ClusterFormation formation;
  private final JoinAdmission admission;

  public ClusterConfigMethods(
      ClusterFiles files, NodeName self, ClusterFormation formation, JoinAdmission admission) {
    this.files = files;
    this.self = self;
    this.formation = formation;
    this.admission = admission;
  }

  @Override
  public List<Method> methods() {

    return List.of(
        audit("", "Directory index.", Parameters.none(), call -> index()),
        root(
            Verb.POST,
            "",
            "Create a new cluster with this node as its first member.",
            Parameters.builder()
                .required(
                    "clustername",
                    Type.text(1, 15),
                    "The cluster's name; it cannot be changed later.")
                .optional("nodeid", NODE_ID, "This node's id (default: 1).")
                .optional("votes", VOTES, "This node's votes (default: 1).")
                .optional(
                    "token-coefficient",
                    Type.integer(0, 65535),
                    "Milliseconds added to the token timeout for each node beyond the first two (default: 125).")
                .pattern(
                    LinkOptions.NAMES, Type.text(512), "Address of this node on a Corosync link.")
                .build(),
            this::create),
        audit(
            "/apiversion",
            "Get the version of the join API.",
            Parameters.none(),
            call -> JoinCheck.API_VERSION),
        audit(
            "/nodes",
            "List the nodes in the Corosync configuration.",
            Parameters.none(),
            Answering.withList(CorosyncNodeRow.class, call -> nodes())),
        audit(
            "/totem",
            "Get the Corosync totem settings.",
            Parameters.none(),
            call -> admission.totem(admission.requireCluster())),
        audit(
            "/join",
            "Get the information that a node needs to join the cluster through this node.",
            Parameters.builder()
                .optional("node", Type.NODE, "Return the join information of this node.")
                .build(),
            call -> admission.information(call.optional("node").map(NodeName::new).orElse(self))),
        root(
                Verb.DELETE,
                "/nodes/{node}",
                "Remove a permanently powered-off node and its entries in the cluster configuration.",
                Parameters.none(),
                call -> {
                  List<String> notes = admission.remove(call.node());
                  return notes.isEmpty() ? null : String.join("\n", notes);
                })
            .changing(ChangeScope.NODE_REMOVAL));
  }

  private List<CorosyncNodeRow> nodes() throws IOException {
    return files.conf().stream()
        .flatMap(conf -> conf.nodes().stream())
        .map(node ->
            new CorosyncNodeRow(
                node.name(),
                node.name(),
                Integer.toUnsignedString(node.nodeId()),
                Integer.toString(node.votes())))
        .toList();
  }

  private static List<Map<String, String>> index() {
    return List.of(
        Map.of("name", "nodes"),
        Map.of("name", "totem"),
        Map.of("name", "join"),
        Map.of("name", "apiversion"));
  }

  private static Method audit(
      String path, String description, Parameters parameters, Handler handler) {
    return new Method(
        Verb.GET, ROOT + path, description, parameters, Permission.on("/", "Sys.Audit"), handler);
  }

  private static Method root(
      Verb verb, String path, String description, Parameters parameters, Handler handler) {
    return new Method(verb, ROOT + path, description, parameters, Permission.rootOnly(), handler);
  }

  private Object create(Call call) throws IOException {
    formation.requireCanCreate();
    String name = call.string("clustername");
    CorosyncConf conf =
        formation.plan(
            name,
            call.integer("nodeid", 1),
            call.integer("votes", 1),
            LinkOptions.parse(call.extra()),
            call.optional("token-coefficient"));
    return call.tasks()
        .start("clustercreate", name, call.user(), log -> formation.create(conf, log))
        .toString();
  }
}
