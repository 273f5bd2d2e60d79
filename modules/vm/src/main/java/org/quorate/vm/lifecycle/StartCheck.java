package org.quorate.vm.lifecycle;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.guest.ClusterClaims;
import org.quorate.guest.StartObstacle;
import org.quorate.guest.StartVerdict;
import org.quorate.guest.network.Tap;
import org.quorate.guest.network.Taps;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.guest.volume.NodeReplicas;
import org.quorate.guest.volume.VolumeCheck;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;
import org.quorate.storage.node.VolumeProbe;
import org.quorate.storage.process.BoundedQueries;
import org.quorate.vm.config.CustomCloudInit;
import org.quorate.vm.config.Drive;
import org.quorate.vm.config.Memory;
import org.quorate.vm.config.UnfinishedRestore;
import org.quorate.vm.config.VirtiofsShare;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.files.VmConfigStore;
import org.quorate.vm.launch.ClusterDefinitions;
import org.quorate.vm.launch.LaunchPlanner;
import org.quorate.vm.process.HostReservations;
import org.quorate.vm.qemu.HostRequirement;
import org.quorate.vm.qemu.HugePages;
import org.quorate.vm.qemu.LaunchSpec;
import org.quorate.vm.runtime.HostResources;
import org.quorate.vm.runtime.QemuProcesses;
import org.quorate.vm.volume.CdImages;

/**
 * Lists what prevents a guest of any node from starting on this node now. It has no side effects,
 * and returns within {@link #LIMIT} even if a storage hangs. An error in the guest's own
 * configuration is no obstacle: waiting would not help, and the start reports it.
 */
public final class StartCheck {
  /** How long storages and shared directories get to answer, all at the same time. */
  private static final Duration LIMIT = VolumeCheck.LIMIT;

  /**
   * What a start may take beside QEMU's own start: quorum, the guest's lock, the activation of
   * volumes, a TPM, and the hook script before and after.
   */
  private static final Duration PREPARATION = Duration.ofSeconds(210);

  /** Saved memory is read at least this fast, even from a busy network storage. */
  private static final int RESTORE_MEBIBYTES_PER_SECOND = 20;

  /** The name of the obstacle that an earlier QEMU's writes are; no storage can have it. */
  private static final String PENDING_WRITES = "pending writes";

  /** The option that a message begins with: {@code hostpci0: …}, {@code machine type …}. */
  private static final Pattern OPTION = Pattern.compile("[A-Za-z0-9-]*");

  private final GuestSettings settings;
  private final VmConfigStore store;
  private final Storages storages;
  private final Taps taps;
  private final QemuProcesses processes;
  private final NodeReplicas replicas;
  private final LaunchPlanner launches;
  private final ClusterClaims claims;
  private final BoundedQueries<List<HostRequirement>, List<HostRequirement>> paths =
      new BoundedQueries<>();

  public StartCheck(
      GuestSettings settings,
      VmConfigStore store,
      Storages storages,
      Taps taps,
      QemuProcesses processes,
      NodeReplicas replicas,
      LaunchPlanner launches,
      ClusterClaims claims) {
    this.settings = settings;
    this.store = store;
    this.storages = storages;
    this.taps = taps;
    this.processes = processes;
    this.replicas = replicas;

    this.launches = launches;
    this.claims = claims;
  }

  /**
   * Checks the guest with its pending changes applied, as a start would apply them.
   *
   * @throws Refused if no node has the guest
   */
  public StartVerdict of(VmId vmid) throws IOException, InterruptedException {
    return of(vmid, store.requireOnAnyNode(vmid));
  }

  /** As {@link #of(VmId)}, for this configuration. */
  public StartVerdict of(VmId vmid, VmConfig config) throws IOException, InterruptedException {
    Set<StartObstacle> found = new LinkedHashSet<>();
    try {
      Optional<VolumeId> state = Hibernation.of(config);
      SortedMap<String, String> values =
          state.isPresent()
              ? config.values()
              : new TreeMap<>(config.pending().over(config.values()));
      if (!processes.isRecorded(vmid)) {
        claims.obstacle(vmid, store.isSeenHere(vmid)).ifPresent(found::add);
        List<HostRequirement> needs = new ArrayList<>(devices(values));
        List<StartObstacle> ofHost = host(vmid, values, needs);
        BoundedQueries.Pending<List<HostRequirement>> absent =
            paths.start(needs, needs, LIMIT, () -> HostResources.absent(needs));
        // A failover to a replica discards saved memory, which may be on the failed node.
        found.addAll(volumes(vmid, values, state.filter(saved -> !replicas.has(vmid))));
        found.addAll(ofHost);
        taps.filter().obstacle(store.type(), vmid, values).ifPresent(found::add);
        processes
            .awaitWrites(vmid, QemuProcesses.PROOF_LIMIT)
            .map(why -> new StartObstacle(StartObstacle.Kind.STORAGE, PENDING_WRITES, why))
            .ifPresent(found::add);
        found.addAll(obstacles(absent, values));
        if (!found.isEmpty() && processes.find(vmid).isPresent()) {
          found.clear();
        }
      }
      return new StartVerdict(List.copyOf(found), timeout(values, state.isPresent()));
    } catch (InvalidInput misconfigured) {
      return new StartVerdict(List.copyOf(found), timeout(new TreeMap<>(), false));
    }
  }

  /** For a guest of another cluster, whose disks and firewall file are not here yet. */
  public List<StartObstacle> ofArriving(VmId vmid, VmConfig config)
      throws IOException, InterruptedException {
    Set<StartObstacle> found = new LinkedHashSet<>();
    try {
      SortedMap<String, String> values = config.values();
      List<HostRequirement> needs = new ArrayList<>(devices(values));
      found.addAll(host(vmid, values, needs));
      BoundedQueries.Pending<List<HostRequirement>> absent =
          paths.start(needs, needs, LIMIT, () -> HostResources.absent(needs));
      Map<VolumeId, VolumeProbe.Access> files = needed(values, Optional.empty());
      Drive.in(values).forEach(drive -> drive.volume().ifPresent(files::remove));
      found.addAll(new VolumeCheck(storages, replicas).obstacles(vmid, files));
      found.addAll(obstacles(absent, values));
    } catch (InvalidInput misconfigured) {
      // It is the same in the other cluster.
    }
    return List.copyOf(found);
  }

  private static List<StartObstacle> obstacles(
      BoundedQueries.Pending<List<HostRequirement>> absent, SortedMap<String, String> values)
      throws IOException, InterruptedException {
    return absent
        .get()
        .map(all -> all.stream().map(StartCheck::obstacle).toList())
        .orElseGet(() -> silent(values));
  }

  private Duration timeout(SortedMap<String, String> values, boolean hibernated) {
    int mebibytes = memory(values).mebibytes();
    return PREPARATION
        .plus(settings.startLimit(memory(values).bytes()))
        .plusSeconds(hibernated ? mebibytes / RESTORE_MEBIBYTES_PER_SECOND : 0);
  }

  private static Memory memory(SortedMap<String, String> values) {
    return Optional.ofNullable(values.get("memory")).map(Memory::parse).orElse(Memory.DEFAULT);
  }

  private List<StartObstacle> volumes(
      VmId vmid, SortedMap<String, String> values, Optional<VolumeId> state)
      throws IOException, InterruptedException {
    return new VolumeCheck(storages, replicas).obstacles(vmid, needed(values, state));
  }

  /** Every volume that a start opens, but for CD images; see {@link CdImages}. */
  public static Map<VolumeId, VolumeProbe.Access> needed(
      SortedMap<String, String> values, Optional<VolumeId> state) {
    Map<VolumeId, VolumeProbe.Access> needed = new LinkedHashMap<>();
    List<VolumeId> read = new ArrayList<>(state.stream().toList());
    for (Drive drive : Drive.in(values)) {
      if (drive.volume().isPresent() && !CdImages.isImage(drive)) {
        needed.put(drive.volume().get(), access(drive));
      }
      if (drive.isSeed() && state.isEmpty()) {
        read.addAll(CustomCloudInit.parse(values.getOrDefault("cicustom", "")).values());
      }
    }
    UnfinishedRestore.overlaysOf(values)
        .values()
        .forEach(overlay -> needed.put(overlay, VolumeProbe.Access.WRITE));
    UnfinishedRestore.of(values)
        .filter(restore -> !restore.isCopied())
        .ifPresent(restore -> read.add(restore.backup()));
    Optional.ofNullable(values.get("hookscript")).map(VolumeId::parse).ifPresent(read::add);
    read.forEach(volume -> needed.putIfAbsent(volume, VolumeProbe.Access.READ));
    return needed;
  }

  /** Only what the start itself writes needs free space: a guest on a full storage is paused. */
  private static VolumeProbe.Access access(Drive drive) {
    if (drive.isSeed()) {
      return VolumeProbe.Access.CREATE;
    }
    if (drive.bus() == Drive.Bus.TPMSTATE) {
      return VolumeProbe.Access.GROW;
    }
    boolean readOnly = drive.discardsWrites() || drive.properties().flag("ro", false);
    return readOnly ? VolumeProbe.Access.READ : VolumeProbe.Access.WRITE;
  }

  /** The host's devices that drives and serial ports name. */
  public static List<HostRequirement> devices(SortedMap<String, String> values) {
    List<HostRequirement> needs = new ArrayList<>();
    for (Drive drive : Drive.in(values)) {
      drive
          .device()
          .map(path ->
              new HostRequirement(
                  path,
                  Message.of(
                      "start.path-absent",
                      "{key}: '{path}' does not exist on this node",
                      drive.key(),
                      path)))
          .ifPresent(needs::add);
    }
    values.forEach((key, path) -> {
      if (key.matches("serial[0-3]") && path.startsWith("/dev/")) {
        needs.add(
            new HostRequirement(
                path,
                Message.of(
                    "start.path-absent",
                    "{key}: '{path}' does not exist on this node",
                    key,
                    path)));
      }
    });
    return needs;
  }

  /**
   * Checks the host requirements of the command line.
   *
   * @param needs receives the files that must exist
   */
  private List<StartObstacle> host(
      VmId vmid, SortedMap<String, String> values, List<HostRequirement> needs)
      throws IOException, InterruptedException {
    List<StartObstacle> found = new ArrayList<>();
    ClusterDefinitions names = launches.names();
    SortedMap<String, String> resolved =
        names.resolved(vmid, values, unmapped -> found.add(unmapped(unmapped)));
    LaunchSpec launch;
    try {
      launch = launches.withoutDisks(vmid, resolved);
    } catch (InvalidInput misconfigured) {
      return found;
    } catch (IOException noQemu) {
      found.add(new StartObstacle(StartObstacle.Kind.MACHINE, "qemu", ErrorText.message(noQemu)));
      return found;
    }
    needs.addAll(launch.needs());
    for (Tap tap : launch.taps()) {
      taps.refusal(tap)
          .ifPresent(
              why -> found.add(new StartObstacle(StartObstacle.Kind.BRIDGE, tap.bridge(), why)));
    }
    for (String address : launch.beside().lentPci()) {
      if (!names.isFree(vmid, address)) {
        Message text =
            Message.of("start.pci-in-use", "PCI device {address} is in use by another VM", address);
        found.add(new StartObstacle(StartObstacle.Kind.DEVICE, address, text));
      }
    }
    memoryRefusal(launch, memory(values)).ifPresent(found::add);
    return found;
  }

  private static Optional<StartObstacle> memoryRefusal(LaunchSpec launch, Memory memory)
      throws IOException {
    Optional<HugePages> pages = launch.beside().pages();
    if (pages.isPresent()) {
      return HostMemory.read().refusal(pages.get(), HostReservations.freePages(pages.get()));
    }
    // Memory backends are mapped one by one, or shared, which the kernel accounts otherwise.
    boolean oneMapping = launch.argv().stream().noneMatch(w -> w.startsWith("memory-backend-"));
    return oneMapping ? HostMemory.read().refusal(memory.mebibytes()) : Optional.empty();
  }

  private static StartObstacle unmapped(InvalidInput unmapped) {
    Message text = ErrorText.message(unmapped);
    boolean device = option(text).matches("(hostpci|usb|virtiofs)[0-9]+");
    return new StartObstacle(
        device ? StartObstacle.Kind.DEVICE : StartObstacle.Kind.MACHINE, option(text), text);
  }

  private static StartObstacle obstacle(HostRequirement need) {
    String option = option(need.otherwise());
    StartObstacle.Kind kind;
    if (option.equalsIgnoreCase("kvm")) {
      kind = StartObstacle.Kind.KVM;
    } else if (option.matches("hugepages|numa[0-9]*")) {
      kind = StartObstacle.Kind.MEMORY;
    } else if (need.path().isEmpty() || need.path().matches("/(usr|sys/module)/.*")) {
      kind = StartObstacle.Kind.MACHINE;
    } else {
      kind = StartObstacle.Kind.DEVICE;
    }
    return new StartObstacle(kind, option, need.otherwise());
  }

  /** Of the paths that a guest needs, shared directories are those that may be network mounts. */
  private static List<StartObstacle> silent(SortedMap<String, String> values) {
    return VirtiofsShare.in(values).stream()
        .map(folder ->
            new StartObstacle(
                StartObstacle.Kind.DEVICE,
                folder.key(),
                Message.of(
                    "start.virtiofs-silent",
                    "{key}: a virtiofs directory of the VM does not respond",
                    folder.key())))
        .toList();
  }

  private static String option(Message message) {
    Matcher option = OPTION.matcher(message.text());
    return option.lookingAt() ? option.group() : "";
  }
}
