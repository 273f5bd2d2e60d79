package org.quorate.bench.evacuate;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.quorate.bench.failover.NodeFiles;
import org.quorate.blocks.qmp.QmpClient;
import org.quorate.blocks.tls.TlsDirectory;
import org.quorate.lab.cluster.NodeShell;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.plan.Network;
import org.quorate.lab.process.ProcessId;
import org.quorate.lab.report.LabFailure;
import org.quorate.linux.kernel.TcpOptions;
import org.quorate.migration.MigrationOptions;
import org.quorate.migration.Passes;
import org.quorate.migration.nodes.StreamAddress;
import org.quorate.migration.qmp.ReceivingQemu;
import org.quorate.migration.qmp.SendingQemu;
import org.quorate.model.NodeName;
import org.quorate.vm.qemu.RunningHardware;
import org.quorate.vm.transfer.StreamState;
import org.quorate.vm.transfer.TransferStats;

/**
 * The peer for migrating many guests: each target QEMU is started with the command line of
 * Quorate's, and the stream is set up by Quorate's own classes. There are no checks and no commit,
 * and tap interfaces and certificate files exist beforehand.
 */
final class BareMigrations {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  /** QEMU announces the end of the stream, so this only paces the downtime limit. */
  private static final Duration POLL = Duration.ofMillis(100);

  private static final MigrationOptions OPTIONS =
      new MigrationOptions(0, MigrationOptions.DOWNTIME_MS, Optional.empty());
  private static final String PRODUCT_FILES = "run/qemu-server";
  private static final String FILES = "run/bare";

  /**
   * Arguments: the shared directory's path on the host, and the guests' ids. The link gives the
   * certificates the same path for QEMU as for this program.
   */
  private static final String SET_UP =
      """
      mkdir -p /run/bare "${1%/*}"
      ln -s /mnt/shared "$1"
      shift
      for id; do
        ip tuntap add bare${id}i0 mode tap
        ip link set bare${id}i0 master vmbr0 up
      done
      """;

  private final LabPaths paths;
  private final List<LabNode> nodes;
  private final Map<Integer, List<String>> commandLines = new TreeMap<>();

  /** The nodes' certificates; empty during the takeover, which is faster without encryption. */
  private final Map<LabNode, TlsDirectory> identities = new HashMap<>();

  /** Whether the guests are on the first node; changed by each move of all. */
  private boolean atHome = true;

  BareMigrations(LabPaths paths, List<LabNode> nodes) {
    this.paths = paths;
    this.nodes = nodes;
  }

  /** Migrates guests that Quorate runs on the first node into bare QEMUs. */
  void takeOver(List<Integer> ids) throws IOException, InterruptedException {
    List<String> setUp =
        new ArrayList<>(List.of("bash", "-ec", SET_UP, "bench", paths.shared().toString()));
    for (int vmid : ids) {
      setUp.add(Integer.toString(vmid));
      // The guest has migrated here, so its command line is that of a migration's target.
      commandLines.put(
          vmid,
          NodeFiles.of(paths, nodes.getFirst()).commandLine(vmid).stream()
              .filter(word -> !word.equals("-S"))
              .map(word -> word.replace(PRODUCT_FILES, FILES).replace("ifname=tap", "ifname=bare"))
              .toList());
    }
    nodes.forEach(node -> run(node, setUp));
    moveAll(Runtime.getRuntime().availableProcessors(), PRODUCT_FILES);
    for (LabNode node : nodes) {
      Path keys = root(node).resolve("etc/pve/nodes");
      identities.put(node, TlsDirectory.of(paths.shared(), keys, new NodeName(node.name())));
    }
  }

  /** Spreads the guests from the first node over the others, or brings them back. */
  void moveAll(int atOnce) throws IOException, InterruptedException {
    moveAll(atOnce, FILES);
  }

  private void moveAll(int atOnce, String sourceFiles) throws IOException, InterruptedException {
    List<Callable<Integer>> moves = new ArrayList<>();
    for (int vmid : commandLines.keySet()) {
      LabNode away = nodes.get(1 + vmid % (nodes.size() - 1));
      LabNode from = atHome ? nodes.getFirst() : away;
      LabNode to = atHome ? away : nodes.getFirst();
      moves.add(() -> {
        move(vmid, from, sourceFiles, to);
        return vmid;
      });
    }
    try (ExecutorService workers = Executors.newFixedThreadPool(atOnce)) {
      for (Future<Integer> move : workers.invokeAll(moves)) {
        var unused = move.get();
      }
    } catch (ExecutionException failed) {
      throw new IOException("a bare migration failed", failed);
    }
    atHome = !atHome;
  }

  private void move(int vmid, LabNode from, String sourceFiles, LabNode to)
      throws IOException, InterruptedException {
    List<String> commandLine = Objects.requireNonNull(commandLines.get(vmid));
    run(to, commandLine);
    try (QmpClient source = qmp(from, sourceFiles, vmid);
        QmpClient target = qmp(to, FILES, vmid)) {
      SendingQemu sender = new SendingQemu(source);
      ReceivingQemu receiver = new ReceivingQemu(target);
      StreamAddress address =
          receiver.listen(
              to.address(Network.MANAGEMENT),
              Optional.ofNullable(identities.get(to)),
              OPTIONS.stream().offeringMultifd(sender.canUseMultifd()));
      var orSlower = TcpOptions.answerAtOnce(pid(to, vmid), address.port());
      Passes passes = sender.passes(RunningHardware.of(commandLine), OPTIONS);
      sender.prepare(new NodeName(to.name()), Optional.ofNullable(identities.get(from)), passes);
      sender.send(address);
      await(sender, passes);
      receiver.announce();
      source.execute("quit", LIMIT);
    }
  }

  private static void await(SendingQemu sender, Passes passes)
      throws IOException, InterruptedException {
    int allowedMs = passes.downtimeMs(0);
    TransferStats transfer = sender.transfer(LIMIT);
    while (transfer.sending() == StreamState.ACTIVE) {
      if (passes.downtimeMs(transfer.rounds()) > allowedMs) {
        allowedMs = passes.downtimeMs(transfer.rounds());
        sender.downtime(allowedMs);
      }
      var paused = sender.awaitChange(POLL);
      transfer = sender.transfer(LIMIT);
    }
    if (transfer.sending() != StreamState.COMPLETED) {
      throw new IOException("the stream ended as " + transfer.status() + ": " + transfer.error());
    }
  }

  /** The QEMU's process ID outside its node's namespace. */
  private long pid(LabNode node, int vmid) {
    String pidFile = FILES + "/" + vmid + ".pid";
    return ProcessHandle.of(ProcessId.read(paths.pid1(node)).orElseThrow().pid()).stream()
        .flatMap(ProcessHandle::children)
        .filter(process -> process.info().commandLine().orElse("").contains(pidFile))
        .findAny()
        .orElseThrow(() -> new LabFailure("The bare QEMU of VM " + vmid + " has ended."))
        .pid();
  }

  private Path root(LabNode node) {
    return NodeFiles.of(paths, node).root();
  }

  private QmpClient qmp(LabNode node, String files, int vmid)
      throws IOException, InterruptedException {
    return QmpClient.connect(root(node).resolve(files + "/" + vmid + ".qmp"), LIMIT);
  }

  private void run(LabNode node, List<String> argv) {
    var unused =
        new NodeShell(paths).command(node, argv.toArray(String[]::new)).within(LIMIT).check();
  }
}
