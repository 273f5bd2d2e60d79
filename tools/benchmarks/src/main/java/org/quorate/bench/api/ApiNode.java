package org.quorate.bench.api;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.quorate.bench.clusterfs.Client;
import org.quorate.bench.clusterfs.FilledDatabase;
import org.quorate.bench.node.ApiProgram;
import org.quorate.bench.node.BareServer;
import org.quorate.lab.bare.BareCluster;
import org.quorate.lab.bare.BareNode;
import org.quorate.lab.bare.BarePlan;
import org.quorate.lab.process.Command;
import org.quorate.lab.process.Waiting;
import org.quorate.lab.report.LabFailure;

/**
 * One node with {@code quorate-clusterfs}, {@code quorate-api} and many guests that exist only as
 * configurations.
 */
final class ApiNode implements AutoCloseable {
  static final int PORT = 8006;
  static final int BARE_PORT = 8007;

  /** Guests per node; only one of the nodes runs. */
  private static final int GUESTS_OF_A_NODE = 200;

  private static final Duration LIMIT = Duration.ofSeconds(90);

  /** Characters of a log. */
  private static final int SHOWN = 2000;

  private final Path product;
  private final BareCluster cluster;
  private final BareNode node;
  private final Process daemon;
  private final Map<String, String> secrets;

  ApiNode(Path product, int guests) throws IOException {
    this.product = product;
    cluster =
        BareCluster.make(new BarePlan(BareCluster.newDirectory(), product, 1, BarePlan.Disk.REAL));
    Runtime.getRuntime().addShutdownHook(new Thread(cluster::close));
    node = cluster.node(1);
    fill(guests);
    cluster.start();
    daemon = node.start(List.of(program("quorate-api")), log(), Map.of());
    Runtime.getRuntime().addShutdownHook(new Thread(daemon::destroyForcibly));
    awaitPort();
    secrets = user();
  }

  /** A failure removes the node and its log, so the error includes the end of the log. */
  private void awaitPort() {
    try {
      new Waiting("quorate-api to listen", "the output below", LIMIT)
          .until(() -> said().contains("listening on port"));
    } catch (LabFailure late) {
      String all = said();
      cluster.close();
      throw new LabFailure(
          late.getMessage() + "\n" + all.substring(Math.max(0, all.length() - SHOWN)), late);
    }
  }

  private Path log() {
    return node.daemonLog().resolveSibling("api.log");
  }

  private String said() {
    try {
      return Files.exists(log()) ? Files.readString(log()) : "";
    } catch (IOException notYet) {
      return "";
    }
  }

  private String program(String name) {
    return product.resolve("bin").resolve(name).toString();
  }

  private void fill(int guests) throws IOException {
    try (FilledDatabase database = new FilledDatabase(node.databaseDirectory())) {
      for (int i = 0; i < guests; i++) {
        int vmid = ApiProgram.GUEST + i;
        String text =
            """
            boot: order=scsi0;net0
            cores: 2
            memory: 2048
            name: guest%1$d
            net0: virtio=BC:24:11:00:%2$02X:%3$02X,bridge=vmbr0
            ostype: l26
            scsi0: local:%1$d/vm-%1$d-disk-0.qcow2,size=32G
            scsihw: virtio-scsi-single
            tags: bench
            """
                .formatted(vmid, i >> Byte.SIZE, i & 0xff);
        database.add(
            "nodes/pve%d/qemu-server/%d.conf".formatted(1 + i / GUESTS_OF_A_NODE, vmid),
            text.getBytes(StandardCharsets.UTF_8));
      }
    }
  }

  /** A user with all privileges, a password and an API token. */
  private Map<String, String> user() {
    byte[] random = new byte[16];
    new SecureRandom().nextBytes(random);
    String password = HexFormat.of().formatHex(random);
    String user = ApiProgram.USER;
    run("", "user", "add", user);
    run(password + "\n", "passwd", user);
    run("", "acl", "modify", "/", "--users", user, "--roles", "Administrator");
    String made =
        run("", "user", "token", "add", user, "ci", "--privsep", "0", "--output-format", "json");
    String secret = made.replaceAll("(?s).*\"value\" *: *\"([^\"]*)\".*", "$1");
    return Map.of(
        ApiProgram.PASSWORD, password, ApiProgram.TOKEN, "%s!ci=%s".formatted(user, secret));
  }

  private String run(String input, String... arguments) {
    List<String> argv = new ArrayList<>(List.of(program("pveum")));
    argv.addAll(List.of(arguments));
    return Command.of(argv)
        .by(node.inside(List.of()), " on " + node.name())
        .reading(input)
        .within(LIMIT)
        .check();
  }

  /** Runs one of the product's commands on the node, and returns how long it took. */
  Duration timeOf(String name, String... arguments) {
    List<String> argv = new ArrayList<>(List.of(program(name)));
    argv.addAll(List.of(arguments));
    long began = System.nanoTime();
    Command.Finished finished =
        Command.of(argv).by(node.inside(List.of()), " on " + node.name()).within(LIMIT).run();
    Duration took = Duration.ofNanos(System.nanoTime() - began);
    if (finished.out().isEmpty() || finished.out().contains("still running")) {
      throw new LabFailure(
          "%s gave no complete result: %s%s".formatted(name, finished.out(), finished.err()));
    }
    return took;
  }

  /** Starts an {@link ApiProgram}. */
  Client.Running client(String... arguments) {
    return Client.start(node, ApiProgram.class, List.of(arguments), secrets);
  }

  /** Starts the server to compare with; it runs until it is destroyed. */
  Process bareServer() {
    Client.Running bare =
        Client.start(
            node,
            BareServer.class,
            List.of(Integer.toString(BARE_PORT), Integer.toString(PORT), node.name()),
            Map.of());
    Runtime.getRuntime().addShutdownHook(new Thread(bare.process()::destroyForcibly));
    bare.awaitReady();
    return bare.process();
  }

  long pid() {
    return daemon.pid();
  }

  /** The number of the daemon's kernel threads. */
  int threads() throws IOException {
    return Files.readString(Path.of("/proc", Long.toString(daemon.pid()), "status"))
        .lines()
        .filter(line -> line.startsWith("Threads:"))
        .mapToInt(line -> Integer.parseInt(line.substring("Threads:".length()).strip()))
        .findFirst()
        .orElse(0);
  }

  @Override
  public void close() {
    daemon.destroy();
    cluster.close();
  }
}
