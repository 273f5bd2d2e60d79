package org.quorate.api.cluster;

import java.io.Closeable;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Handler;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.cluster.departure.Departure;
import org.quorate.api.cluster.join.JoinCheck;
import org.quorate.api.cluster.join.OwnAddress;
import org.quorate.api.pki.ClusterKeys;
import org.quorate.api.rest.RestServer;
import org.quorate.cluster.status.GuestConfigs;
import org.quorate.clusterfs.client.ClusterFsClient;
import org.quorate.corosync.conf.ConfNode;
import org.quorate.corosync.conf.CorosyncConf;
import org.quorate.corosync.conf.LinkAddress;
import org.quorate.corosync.conf.NewCluster;
import org.quorate.corosync.status.IsolationReason;
import org.quorate.host.system.Services;
import org.quorate.model.NodeName;

/** {@code /cluster/config/**}: create, join, look at and change the list of nodes. */
public final class ClusterConfigMethods implements MethodSet {
  private static final String ROOT = "/cluster/config";
  static final Type NODE_ID = Type.integer(1, ConfNode.KNET_NODE_ID_MAX);
  static final Type VOTES = Type.integer(0, 1000);

  private final ClusterFiles files;
  private final NodeName self;
  private final HostLinks host;
  private final Admission admission;
  private final Unfinished unfinished;
  private final ClusterCreation creation;
  private final JoinMethods joins;
  private final Function<Consumer<String>, Resumption> resumption;

  /**
   * @param newCertificate makes this node's certificate anew from the cluster's authority
   */
  public ClusterConfigMethods(
      ClusterFiles files,
      Services services,
      ClusterFsClient client,
      ClusterKeys keys,
      NodeName self,
      CertificateMaker newCertificate,
      Departure departure) {
    this(
        files,
        services,
        new ClusterState(client),
        keys,
        self,
        newCertificate,
        departure,
        HostLinks.OF_THIS_HOST,
        RestServer.Listen.PORT,
        IsolationReason.ofThisNode());
  }

  /**
   * @param peerPort where the members of a cluster listen that this node joins
   */
  ClusterConfigMethods(
      ClusterFiles files,
      Services services,
      ClusterState state,
      ClusterKeys keys,
      NodeName self,
      CertificateMaker newCertificate,
      Departure departure,
      HostLinks host,
      int peerPort,
      IsolationReason outside) {
    this.files = files;
    this.self = self;
    this.host = host;
    admission = new Admission(files, state, keys, departure);
    unfinished = new Unfinished(files.database());
    creation = new ClusterCreation(files, services, state, newCertificate::make, unfinished);
    Membership membership =
        new Membership(files, services, state, self, newCertificate::make, unfinished);
    joins =
        new JoinMethods(
            self,
            new Joining(files, self, host, peerPort, membership, unfinished, outside),
            admission,
            new TokenFile(files.etcPve(), InstantSource.system()),
            new GuestConfigs(files.etcPve()));
    resumption = told -> new Resumption(files, services, unfinished, creation, membership, told);
  }

  /**
   * Ends, in the background, what was interrupted when the daemon ended last.
   *
   * @param told hears what is done
   */
  public Closeable resume(Consumer<String> told) {
    Resumption now = resumption.apply(told);
    now.start();
    return now;
  }

  /** What the daemon does to get and use a new certificate. */
  @FunctionalInterface
  public interface CertificateMaker {
    void make() throws IOException;
  }

  @Override
  public List<Method> methods() {
    return Stream.concat(configuration().stream(), joins.methods().stream()).toList();
  }

  private List<Method> configuration() {
    return List.of(
        audit("", "Directory index.", Parameters.none(), call -> index()),
        root(
            Verb.POST,
            "",
            "Make this node the first of a new cluster.",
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
                    "Milliseconds added to the token timeout per node above two (default: 125).")
                .pattern(Links.NAMES, Type.text(512), "Address of this node on a Corosync link.")
                .build(),
            this::create),
        audit(
            "/apiversion",
            "Version of the join procedure.",
            Parameters.none(),
            call -> JoinCheck.API_VERSION),
        audit("/nodes", "Corosync's list of nodes.", Parameters.none(), call -> nodes()),
        audit(
            "/totem",
            "Corosync's totem settings.",
            Parameters.none(),
            call -> admission.totem(admission.requireCluster())),
        audit(
            "/join",
            "What a node needs to know to join over this one.",
            Parameters.builder().optional("node", Type.NODE, "Answer as this node.").build(),
            call -> admission.information(call.optional("node").map(NodeName::new).orElse(self))),
        root(
            Verb.DELETE,
            "/nodes/{node}",
            "Remove a node that is switched off for good, and what it left in the configuration.",
            Parameters.none(),
            call -> {
              List<String> notes = admission.remove(call.node());
              return notes.isEmpty() ? null : String.join("\n", notes);
            }));
  }

  private Object create(Call call) throws IOException {
    Optional<CorosyncConf> present = files.conf();
    if (present.isPresent() && unfinished.work(Unfinished.Kind.CREATE).isEmpty()) {
      throw ApiException.failed(
          "this node is in the cluster '" + present.get().clusterName() + "' already");
    }
    SortedMap<Integer, LinkAddress> links = Links.parse(call.extra());
    if (links.isEmpty()) {
      links.put(0, OwnAddress.only(host.addresses(), host.named(self)));
    }
    Links.requireLocal(links);
    NewCluster cluster =
        new NewCluster(
            call.string("clustername"),
            self,
            call.integer("nodeid", 1),
            call.integer("votes", 1),
            links);
    CorosyncConf made = CorosyncConf.create(cluster);
    CorosyncConf conf =
        call.optional("token-coefficient")
            .map(value -> made.withTotem("token_coefficient", value))
            .orElse(made);
    return call.tasks()
        .start("clustercreate", cluster.clusterName(), call.user(), log -> creation.run(conf, log))
        .toString();
  }

  private @Nullable Object nodes() throws IOException {
    return files.conf().stream()
        .flatMap(conf -> conf.nodes().stream())
        .map(
            node ->
                Map.of(
                    "node",
                    node.name().value(),
                    "name",
                    node.name().value(),
                    "nodeid",
                    Integer.toUnsignedString(node.nodeId()),
                    "quorum_votes",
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
}
