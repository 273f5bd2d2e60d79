package org.quorate.api.recovery;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.quorate.api.NotManaged;
import org.quorate.api.guests.GuestRegistrations;
import org.quorate.api.guests.RemovalWiring;
import org.quorate.api.wiring.GuestModulesWiring;
import org.quorate.guest.Guards;
import org.quorate.guest.PendingRestart;
import org.quorate.guest.firewall.GuestConnections;
import org.quorate.guest.recovery.RestartRecovery;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.migration.nodes.ClusterPeers;
import org.quorate.migration.nodes.ContainerTarget;
import org.quorate.migration.nodes.FoundVolume;
import org.quorate.migration.nodes.TargetNode;
import org.quorate.model.NodeName;
import org.quorate.model.Upid;
import org.quorate.model.VmId;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.schedule.Scheduler;
import org.quorate.storage.DiskSize;
import org.quorate.storage.node.Storages;
import org.quorate.tree.FileLock;
import org.quorate.tree.Quorum;
import org.quorate.tree.Tree;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.files.VmConfigStore;

/**
 * One daemon of node1, whose files are below a directory. Its guests are stopped, their disks are
 * on the storage {@code store}, and node2 agrees to every request.
 */
final class GuestNode implements ClusterPeers {
  static final NodeName HERE = new NodeName("node1");
  static final NodeName PEER = new NodeName("node2");

  /** Runs before each change of a configuration. */
  interface WriteHook {
    void run() throws IOException;
  }

  final Path root;
  final GuestSettings settings;
  final Journal journal;
  final GuestModulesWiring wiring;
  final GuestModulesWiring guests;

  /** The lines that recoveries added to the logs of tasks. */
  final Map<Upid, List<String>> taskLogs = new ConcurrentHashMap<>();

  /** The reports of records without a task. */
  final List<String> findings = new CopyOnWriteArrayList<>();

  /** Set by tests. */
  volatile WriteHook beforeWrite = () -> {};

  /** Cleared by tests. */
  volatile boolean quorate = true;

  GuestNode(Path root) throws IOException {
    this.root = root;
    Path pve = root.resolve("pve");
    for (NodeName node : List.of(HERE, PEER)) {
      Files.createDirectories(pve.resolve("nodes/" + node + "/qemu-server"));
    }
    Files.createDirectories(root.resolve("store/images"));
    Path storages =
        Files.writeString(
            pve.resolve("storage.cfg"),
            "dir: store\n\tpath "
                + root.resolve("store")
                + "\n\tcontent images,rootdir,backup\n"
                + datastoreSection());
    settings = GuestSettings.of(HERE, pve, root.resolve("run")).withState(root.resolve("state"));
    journal =
        Journal.ofNode(
            root.resolve("state"),
            root.resolve("run"),
            (task, line) ->
                taskLogs.computeIfAbsent(task, any -> new CopyOnWriteArrayList<>()).add(line));
    VmConfigStore store =
        new VmConfigStore(settings.nodes(), HERE) {
          @Override
          public void write(VmId vmid, VmConfig config) throws IOException {
            beforeWrite.run();
            super.write(vmid, config);
          }
        };
    wiring =
        new GuestModulesWiring(
            settings,
            store,
            new Storages(storages, HERE),
            this,
            Quorum.of(this::quorate),
            journal,
            Guards.NONE,
            GuestConnections.NONE);
    guests = wiring;
  }

  /** Detects the interrupted operations and registers the recoveries. No loop runs. */
  void startRecovery() throws IOException {
    Scheduler idle = new Scheduler(InstantSource.system());
    idle.close();
    guests.vmRecovery.start(idle, (vmid, what) -> findings.add(vmid + ": " + what));
    guests.superviseContainers(idle);
    guests.vms.configuration.deviceWatch.start(idle, findings::add);
    registrations((file, edit) -> edit.call())
        .registerRecovery(guests.shared.journal, guests.vms.clones, guests.containers.clones);
    new RemovalWiring(guests, new NotManaged(), registrations((file, edit) -> edit.call()))
        .register();
    journal.completeDetection();
    journal.register(
        PendingRestart.KIND,
        new RestartRecovery(
            journal,
            List.of(guests.vms.driver, guests.containers.driver),
            guests.vms.runtime.ownership,
            this::containers,
            _ -> false,
            InstantSource.system()));
  }

  GuestRegistrations registrations(FileLock lock) {
    return new GuestRegistrations(new Tree(root.resolve("pve"), Tree.LIMIT), lock);
  }

  Path configFile(NodeName node, VmId vmid) {
    return settings.nodes().resolve(node + "/qemu-server/" + vmid + ".conf");
  }

  void configure(NodeName node, VmId vmid, String text) throws IOException {
    Files.writeString(configFile(node, vmid), text);
  }

  /** Creates a raw image of 1 MiB. */
  void image(VmId vmid, String name) throws IOException {
    Path directory = Files.createDirectories(root.resolve("store/images/" + vmid));
    Files.write(directory.resolve(name), new byte[1 << 20]);
  }

  /** The names of the guest's files on the storage. */
  List<String> images(VmId vmid) {
    String[] names = root.resolve("store/images/" + vmid).toFile().list();
    return names == null ? List.of() : Stream.of(names).sorted().toList();
  }

  @Override
  public boolean quorate() {
    return quorate;
  }

  @Override
  public Set<NodeName> online() {
    return Set.of(HERE, PEER);
  }

  @Override
  public Optional<String> address(NodeName node) {
    return Optional.empty();
  }

  @Override
  public TargetNode target(NodeName node) {
    return (TargetNode)
        Proxy.newProxyInstance(
            TargetNode.class.getClassLoader(),
            new Class<?>[] {TargetNode.class},
            (proxy, method, arguments) ->
                switch (method.getName()) {
                  case "obstacles", "startObstacles" -> List.of();
                  case "findVolume" ->
                      Optional.of(
                          new FoundVolume(
                              new DiskSize(1 << 20), Optional.empty(), Optional.empty()));
                  case "drop" -> true;
                  default -> throw new AssertionError("unexpected call to node2: " + method);
                });
  }

  @Override
  public ContainerTarget containers(NodeName node) {
    return (ContainerTarget)
        Proxy.newProxyInstance(
            ContainerTarget.class.getClassLoader(),
            new Class<?>[] {ContainerTarget.class},
            (proxy, method, arguments) ->
                switch (method.getName()) {
                  case "obstacles" -> List.of();
                  case "arrive", "drop" -> true;
                  default -> throw new AssertionError("unexpected call to node2: " + method);
                });
  }

  /** Empty unless a scenario has created the datastore. */
  String datastoreSection() {
    return Files.exists(root.resolve("ds"))
        ? "\ndatastore: ds\n\tpath " + root.resolve("ds") + "\n"
        : "";
  }
}
