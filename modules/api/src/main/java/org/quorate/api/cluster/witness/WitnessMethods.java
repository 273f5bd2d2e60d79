package org.quorate.api.cluster.witness;

import java.io.IOException;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.cluster.join.OwnAddress;
import org.quorate.corosync.conf.CorosyncConf;
import org.quorate.model.InvalidInput;
import org.quorate.model.Progress;
import org.quorate.model.process.Program;

/** {@code /cluster/config/qdevice}: the witness of this cluster. */
public final class WitnessMethods implements MethodSet {
  private static final String PATH = "/cluster/config/qdevice";

  /** This node's part of it starts once the node sees the changed configuration: some 2 s. */
  private static final int STARTING_LOOKS = 20;

  private static final Duration STARTING_PAUSE = Duration.ofMillis(500);
  private static final Duration STATUS_LIMIT = Duration.ofSeconds(10);

  /** Reads and writes the cluster's corosync.conf. */
  public interface Configuration {
    /** As it is; refused on a node without cluster or quorum. */
    CorosyncConf read() throws IOException;

    void change(UnaryOperator<CorosyncConf> edit) throws IOException, InterruptedException;
  }

  private final Configuration configuration;
  private final Path shared;
  private final WitnessKeys keys;
  private final RestingWitness resting;
  private final WitnessKeys.Tools tools;

  public WitnessMethods(Configuration configuration, Path etcPve, Path etcCorosync) {
    this(configuration, etcPve, etcCorosync, Program::run);
  }

  WitnessMethods(
      Configuration configuration, Path etcPve, Path etcCorosync, WitnessKeys.Tools tools) {
    this.tools = tools;
    this.configuration = configuration;
    this.shared = etcPve.resolve("priv/qdevice");
    this.resting = new RestingWitness(etcPve);
    this.keys = new WitnessKeys(etcCorosync.resolve("qdevice/net/nssdb"), tools);
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.GET,
            PATH,
            "How this node's quorum device is doing.",
            Parameters.none(),
            Permission.on("/", "Sys.Audit"),
            call -> status()),
        new Method(
            Verb.POST,
            PATH,
            "Give the cluster a witness: a host that runs corosync-qnetd.",
            Parameters.builder()
                .required("address", Type.text(1, 254), "The witness, by name or address")
                .optional("force", Type.BOOLEAN, "Also for an odd number of nodes")
                .optional("network", Type.text(64), "Reach it from this node's address in there")
                .optional("manual", Type.BOOLEAN, "Without ssh: say what to paste there")
                .optional("authority", Type.text(64 << 10), "What the first command printed")
                .optional("certificate", Type.text(64 << 10), "What the second command printed")
                .build(),
            Permission.rootOnly(),
            this::setUp),
        new Method(
            Verb.DELETE,
            PATH,
            "Go on without the witness.",
            Parameters.none(),
            Permission.rootOnly(),
            call -> remove()));
  }

  private Object setUp(Call call) throws IOException, InterruptedException {
    WitnessHost host =
        new WitnessHost(
            call.string("address"),
            call.optional("network").map(OwnAddress::parse).map(WitnessMethods::addressIn));
    CorosyncConf conf = configuration.read();
    int nodes = conf.nodes().size();
    if (conf.witness().isPresent()) {
      throw ApiException.failed(
          "the cluster has the witness "
              + conf.witness().get()
              + ": take it away first with 'pvecm qdevice remove'");
    }
    if (nodes % 2 == 1 && !call.flag("force", false)) {
      throw ApiException.failed(
          "the cluster has "
              + nodes
              + " nodes: with an odd number a witness makes things worse, since the cluster then"
              + " stands and falls with it; use --force if you want it all the same");
    }
    String cluster = conf.clusterName();
    if (call.optional("certificate").isPresent()) {
      if (call.optional("authority").isEmpty()) {
        throw ApiException.parameter("authority", "give it again together with the certificate");
      }
      byte[] authority = WitnessHost.decoded(call.string("authority"));
      byte[] bundle = keys.complete(WitnessHost.decoded(call.string("certificate")));
      finish(host, new SharedKeys(authority, bundle));
      return Map.of("done", host.address());
    }
    if (call.optional("authority").isPresent()) {
      keys.begin(WitnessHost.decoded(call.string("authority")));
      return step(WitnessHost.sign(keys.request(cluster), cluster), "certificate");
    }
    if (call.flag("manual", false)) {
      return step(WitnessHost.tellAuthority(), "authority");
    }
    return call.tasks()
        .start("qdevicesetup", "", call.user(), log -> overSsh(host, cluster, log))
        .toString();
  }

  /** This host's address in a network. */
  private static String addressIn(OwnAddress network) {
    try {
      return NetworkInterface.networkInterfaces()
          .flatMap(NetworkInterface::inetAddresses)
          .map(address -> address.getHostAddress().replaceFirst("%.*", ""))
          .filter(network::isNear)
          .findFirst()
          .orElseThrow(
              () -> new InvalidInput("this host has no address in " + network + ": see 'ip a'"));
    } catch (SocketException unknown) {
      throw ApiException.failed("this host's addresses are not known: " + unknown.getMessage());
    }
  }

  private static Map<String, Object> step(String command, String answer) {
    Map<String, Object> step = new LinkedHashMap<>();
    step.put("paste", command);
    step.put("answer", answer);
    return step;
  }

  private void overSsh(WitnessHost host, String cluster, Progress log)
      throws IOException, InterruptedException {
    log.line("asking " + host.address() + " for its authority");
    byte[] authority = host.run(WitnessHost.tellAuthority());
    keys.begin(authority);
    log.line("having the nodes' certificate signed");
    byte[] certificate = host.run(WitnessHost.sign(keys.request(cluster), cluster));
    finish(host, new SharedKeys(authority, keys.complete(certificate)));
    log.line("the nodes ask " + host.address() + " from now on: see 'pvecm qdevice status'");
  }

  /** Every node takes the keys when it sees the witness in corosync.conf. */
  private void finish(WitnessHost host, SharedKeys made) throws IOException, InterruptedException {
    made.write(shared);
    configuration.change(conf -> conf.withWitness(host.address()));
    for (int looks = 0; looks < STARTING_LOOKS && asked().exitCode() != 0; looks++) {
      Thread.sleep(STARTING_PAUSE);
    }
  }

  private Program.Result asked() throws IOException, InterruptedException {
    return tools.run(List.of("corosync-qdevice-tool", "-s", "-v"), STATUS_LIMIT);
  }

  private @Nullable Object remove() throws IOException, InterruptedException {
    if (configuration.read().witness().isPresent()) {
      configuration.change(CorosyncConf::withoutWitness);
    } else if (resting.address().isEmpty()) {
      throw ApiException.failed("the cluster has no witness");
    }
    SharedKeys.remove(shared);
    return null;
  }

  private Map<String, String> status() throws IOException, InterruptedException {
    Optional<String> rests = resting.address();
    if (configuration.read().witness().isEmpty() && rests.isPresent()) {
      return Map.of("Resting", rests.get() + ", until the number of nodes is even");
    }
    Program.Result result = asked();
    if (result.exitCode() != 0) {
      throw ApiException.failed(
          "corosync-qdevice does not run on this node: the cluster has no witness ('pvecm qdevice"
              + " setup ADDRESS' gives it one), or see 'systemctl status corosync-qdevice'");
    }
    Map<String, String> status = new LinkedHashMap<>();
    result
        .output()
        .lines()
        .map(line -> line.split(":", 2))
        .filter(parts -> parts.length == 2 && !parts[1].isBlank())
        .forEach(parts -> status.put(parts[0].strip(), parts[1].strip()));
    return status;
  }
}
