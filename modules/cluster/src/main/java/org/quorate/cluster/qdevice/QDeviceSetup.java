package org.quorate.cluster.qdevice;

import java.io.IOException;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorate.cluster.config.AppliedVotes;
import org.quorate.cluster.config.CorosyncConfiguration;
import org.quorate.cluster.config.ReloadRetry;
import org.quorate.corosync.conf.CorosyncConf;
import org.quorate.linux.process.Program;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.io.ErrorText;
import org.quorate.model.net.Cidr;
import org.quorate.operations.tasks.TaskBody;

/** Sets up, inspects and removes the cluster's QDevice. */
public final class QDeviceSetup {

  /** This node's part of it starts once the node sees the changed configuration: some 2 s. */
  private static final int STARTUP_POLLS = 20;

  private static final Duration STARTING_PAUSE = Duration.ofMillis(500);

  private static final Duration STATUS_LIMIT = Duration.ofSeconds(10);

  /**
   * A request to set it up.
   *
   * @param network selects the local address for ssh
   * @param force also for an odd number of nodes
   * @param manual without ssh: the administrator runs the commands on the qnetd host
   * @param authority the output of the first manual command
   * @param certificate the output of the second manual command
   */
  public record Request(
      String address,
      Optional<String> network,
      boolean force,
      boolean manual,
      Optional<String> authority,
      Optional<String> certificate) {}

  /** What follows a request. */
  public sealed interface Step {
    /**
     * The administrator runs the command on the qnetd host and passes its output as {@code answer}.
     */
    record Manual(String command, String answer) implements Step {}

    /** The caller runs the work as a task. */
    record OverSsh(TaskBody work) implements Step {}

    /** The QDevice is configured. */
    record Done(String address) implements Step {}
  }

  private final CorosyncConfiguration configuration;

  private final Path shared;

  private final QDeviceKeys keys;

  private final QDeviceStandby resting;

  private final QDeviceTools tools;

  public QDeviceSetup(CorosyncConfiguration configuration, Path etcPve, Path etcCorosync) {
    this(configuration, etcPve, etcCorosync, QDeviceTools.INSTALLED);
  }

  public QDeviceSetup(
      CorosyncConfiguration configuration, Path etcPve, Path etcCorosync, QDeviceTools tools) {
    this.tools = tools;
    this.configuration = configuration;
    this.shared = etcPve.resolve("priv/qdevice");
    this.resting = new QDeviceStandby(etcPve);
    this.keys = new QDeviceKeys(etcCorosync.resolve("qdevice/net/nssdb"), tools);
  }

  public Step setUp(Request request) throws IOException, InterruptedException {
    QnetdHost host =
        new QnetdHost(
            request.address(), request.network().map(Cidr::parse).map(QDeviceSetup::addressIn));
    CorosyncConf conf = configuration.read();
    int nodes = conf.nodes().size();
    if (conf.witness().isPresent()) {
      throw new Refused(
          Message.of(
              "qdevice.exists",
              "the cluster already has the QDevice {address}: remove it first with 'pvecm qdevice remove'",
              conf.witness().get()));
    }
    if (nodes % 2 == 1 && !request.force()) {
      throw new Refused(
          Message.of(
              "qdevice.odd-nodes",
              "the cluster has {nodes} nodes: with an odd number, a QDevice reduces availability because it becomes a single point of failure; use --force to set it up anyway",
              nodes));
    }
    String cluster = conf.clusterName();
    if (request.certificate().isPresent()) {
      if (request.authority().isEmpty()) {
        throw Refused.parameter(
            "authority",
            Message.of("qdevice.authority-required", "required together with the certificate"));
      }
      byte[] authority = QnetdHost.decoded(request.authority().orElseThrow());
      byte[] bundle = keys.complete(QnetdHost.decoded(request.certificate().orElseThrow()));
      finish(host, new SharedQDeviceKeys(authority, bundle));
      return new Step.Done(host.address());
    }
    if (request.authority().isPresent()) {
      keys.begin(QnetdHost.decoded(request.authority().orElseThrow()));
      return new Step.Manual(QnetdHost.sign(keys.request(cluster), cluster), "certificate");
    }
    if (request.manual()) {
      return new Step.Manual(QnetdHost.printCaCommand(), "authority");
    }
    return new Step.OverSsh(log -> overSsh(host, cluster, log));
  }

  /** This host's address in a network. */
  private static String addressIn(Cidr network) {
    try {
      return NetworkInterface.networkInterfaces()
          .flatMap(NetworkInterface::inetAddresses)
          .map(address -> address.getHostAddress().replaceFirst("%.*", ""))
          .filter(network::isInSameNetwork)
          .findFirst()
          .orElseThrow(() ->
              new InvalidInput(
                  Message.of(
                      "qdevice.no-local-address",
                      "this host has no address in {network}: see 'ip a'",
                      network)));
    } catch (SocketException unknown) {
      throw new Refused(
          Message.of(
              "qdevice.addresses-unreadable",
              "cannot list this host's addresses: {cause}",
              ErrorText.message(unknown)));
    }
  }

  private void overSsh(QnetdHost host, String cluster, Progress log)
      throws IOException, InterruptedException {
    log.line("fetching the CA certificate from " + host.address());
    byte[] authority = host.run(QnetdHost.printCaCommand());
    keys.begin(authority);
    log.line("asking the QDevice host to sign the cluster's certificate");
    byte[] certificate = host.run(QnetdHost.sign(keys.request(cluster), cluster));
    finish(host, new SharedQDeviceKeys(authority, keys.complete(certificate)));
    log.line("the nodes now use the QDevice " + host.address() + ": see 'pvecm qdevice status'");
  }

  /** Every node imports the keys when it sees the QDevice in corosync.conf. */
  private void finish(QnetdHost host, SharedQDeviceKeys made)
      throws IOException, InterruptedException {
    made.write(shared);
    configuration.change(conf -> conf.withWitness(host.address()));
    for (int looks = 0; looks < STARTUP_POLLS && asked().exitCode() != 0; looks++) {
      Thread.sleep(STARTING_PAUSE);
    }
  }

  private Program.Result asked() throws IOException, InterruptedException {
    return tools.run(List.of("corosync-qdevice-tool", "-s", "-v"), STATUS_LIMIT);
  }

  public void remove() throws IOException, InterruptedException {
    if (configuration.read().witness().isPresent()) {
      configuration.change(CorosyncConf::withoutWitness);
      AppliedVotes.OF_THIS_NODE.require(configuration.read());
    } else if (resting.address().isEmpty()) {
      throw new Refused(Message.of("qdevice.none", "the cluster has no QDevice"));
    }
    var unused =
        ReloadRetry.run(
            "the QDevice is no longer in corosync.conf, but its keys cannot be removed without"
                + " quorum: restore quorum, then delete "
                + shared,
            () -> {
              SharedQDeviceKeys.remove(shared);
              return shared;
            });
  }

  public Map<String, String> status() throws IOException, InterruptedException {
    Optional<String> rests = resting.address();
    if (configuration.read().witness().isEmpty() && rests.isPresent()) {
      return Map.of("Resting", rests.get() + ", until the number of nodes is even");
    }
    Program.Result result = asked();
    if (result.exitCode() != 0) {
      throw new Refused(
          Message.of(
              "qdevice.not-running",
              "corosync-qdevice is not running on this node: set up a QDevice with 'pvecm qdevice setup ADDRESS' if the cluster has none, or see 'systemctl status corosync-qdevice'"));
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
