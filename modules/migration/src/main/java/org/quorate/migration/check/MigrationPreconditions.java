package org.quorate.migration.check;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.GuestConfig;
import org.quorate.guest.MigrationVerdict;
import org.quorate.guest.network.PortFilter;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.migration.MigrationOptions;
import org.quorate.migration.TargetStorages;
import org.quorate.migration.disks.CopiedDisks;
import org.quorate.migration.nodes.ClusterPeers;
import org.quorate.migration.nodes.TargetNode;
import org.quorate.migration.replication.source.ReplicatedDisks;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.config.DriveKeys;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ReadLimit;
import org.quorate.storage.StorageConfig;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;
import org.quorate.tree.replication.GuestReplicas;
import org.quorate.vm.config.Drive;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.files.VmConfigStore;
import org.quorate.vm.qemu.CpuFlags;
import org.quorate.vm.snapshot.LostSnapshots;
import org.quorate.vm.volume.CdImages;
import org.quorate.vm.volume.ConfiguredDisks;

/** Checks whether a guest can run on another node: its disks, its devices and the CPU. */
public final class MigrationPreconditions {
  private static final MigrationOptions DEFAULTS =
      new MigrationOptions(0, MigrationOptions.DOWNTIME_MS, Optional.empty());

  private final GuestSettings settings;
  private final VmConfigStore store;
  private final Storages nodeStorages;
  private final CdImages cdImages;
  private final ClusterPeers cluster;
  private final LiveTargetCheck arrivals;
  private final TargetStartup startup;
  private final PortFilter filter;

  public MigrationPreconditions(
      GuestSettings settings,
      VmConfigStore store,
      Storages nodeStorages,
      CdImages cdImages,
      ClusterPeers cluster,
      LiveTargetCheck arrivals,
      PortFilter filter) {
    this.filter = filter;
    this.settings = settings;
    this.store = store;
    this.nodeStorages = nodeStorages;
    this.cdImages = cdImages;

    this.cluster = cluster;
    this.arrivals = arrivals;
    this.startup = new TargetStartup(cluster, () -> System.nanoTime() / 1_000_000);
  }

  public TargetStartup startup() {
    return startup;
  }

  public LiveTargetCheck arrivals() {
    return arrivals;
  }

  /**
   * Why the guest's disks prevent it from running there; one sentence each, by the disk's key.
   *
   * @return empty if nothing does
   */
  public SortedMap<String, Message> obstacles(VmId vmid, VmConfig config, NodeName target)
      throws IOException {
    SortedMap<String, Message> found = new TreeMap<>();
    StorageConfig storages = nodeStorages.config();
    for (Drive drive : Drive.in(config.values())) {
      Optional<VolumeId> volume = drive.volume();
      if (volume.isPresent()) {
        obstacle(volume.get(), drive.cdrom(), storages, target)
            .ifPresent(why -> found.put(drive.key(), ofDrive(drive, why)));
      } else if (isOnlyHere(drive)) {
        found.put(
            drive.key(),
            ofDrive(
                drive,
                Message.of(
                    "migration.host-device",
                    "'{device}' is a local host device: set shared=1 if every node can access it",
                    drive.device().orElseThrow())));
      }
    }
    if (!found.isEmpty()) {
      found.keySet().removeAll(unusedImages(vmid, config, found.keySet()));
    }
    ReplicatedDisks synced =
        found.isEmpty()
            ? ReplicatedDisks.NONE
            : ReplicatedDisks.forMigration(store, nodeStorages, vmid, config, target);
    if (!synced.disks().isEmpty()) {
      for (Drive drive : Drive.in(config.values())) {
        if (drive
            .volume()
            .filter(volume -> drive.isSeed() || synced.contains(volume))
            .isPresent()) {
          found.remove(drive.key());
        } else if (drive.volume().isPresent() && !drive.cdrom()) {
          found.computeIfPresent(
              drive.key(),
              (key, why) ->
                  Message.of(
                      "migration.not-replicated",
                      "{key} is not replicated: migrate with --with-local-disks, or move it to a shared storage",
                      key));
        }
      }
      snapshotObstacle(config).ifPresent(why -> found.put("snapshots", why));
    }
    return found;
  }

  /**
   * The CD drives whose image the guest does without. Of another node's guest, they are those whose
   * image that node lacks.
   *
   * @param keys the drives in question; no node is asked unless one of them holds an image
   */
  private Set<String> unusedImages(VmId vmid, VmConfig config, Set<String> keys)
      throws IOException {
    Set<String> images = new HashSet<>(keys);
    images.retainAll(CdImages.in(config.values()).stream().map(Drive::key).toList());
    if (images.isEmpty()) {
      return images;
    }
    NodeName owner = store.everywhere().get(vmid);
    if (owner == null || owner.equals(settings.node())) {
      return cdImages.unused(vmid, config);
    }
    try {
      List<Message> lacking = cluster.target(owner).obstacles(vmid, false);
      images.removeIf(key -> lacking.stream().noneMatch(why -> why.text().startsWith(key + ": ")));
      return images;
    } catch (Refused | IOException silent) {
      return Set.of();
    }
  }

  private Optional<Message> snapshotObstacle(VmConfig config) throws IOException {
    return GuestReplicas.snapshotObstacle(store.catalogs().lookup().disks(config.text()));
  }

  /** Whether a migration to that node sends some of the guest's disks by syncing its replica. */
  public boolean syncsReplica(VmId vmid, VmConfig config, NodeName target) throws IOException {
    return !ReplicatedDisks.forMigration(store, nodeStorages, vmid, config, target)
        .disks()
        .isEmpty();
  }

  private static Optional<Message> obstacle(
      VolumeId volume, boolean image, StorageConfig storages, NodeName target) {
    Optional<StorageDefinition> storage = storages.storage(volume.storage());
    if (storage.isEmpty()) {
      return Optional.of(
          Message.of(
              "migration.storage-missing", "the storage of '{volume}' does not exist", volume));
    }
    if (!storage.get().shared()) {
      return Optional.of(
          image
              ? Message.of(
                  "migration.local-image", "'{volume}' is on local storage: eject it first", volume)
              : Message.of(
                  "migration.local-disk",
                  "'{volume}' is on local storage: move it to shared storage first",
                  volume));
    }
    return storage.get().refusal(target);
  }

  /**
   * The result of the checks that a migration with these options makes, without side effects. A
   * stopped guest must also be able to start on the target.
   */
  public MigrationVerdict forecast(
      VmId vmid, VmConfig config, NodeName target, boolean running, MigrationOptions options)
      throws IOException {
    if (!cluster.online().contains(target)) {
      return MigrationVerdict.refusing(List.of(notOnline(target)));
    }
    List<Message> reasons = commonRefusals(vmid, config, target);
    if (running) {
      localDevices(config).forEach(device -> reasons.add(stays(device)));
    }
    boolean copies = !running || options.localDisks();
    VmConfig looked = copies ? copyable(vmid, config, target) : config;
    boolean copied = !looked.text().equals(config.text());
    boolean asksTarget = reasons.isEmpty();
    List<Message> disks = List.copyOf(obstacles(vmid, looked, target).values());
    reasons.addAll(disks);
    if (disks.isEmpty()) { // unused disks and those of snapshots count too
      boolean sends = copied || syncsReplica(vmid, config, target);
      refusal(() -> requireDisks(vmid, config, target, sends ? options.withLocalDisks() : options))
          .ifPresent(reasons::add);
    }
    if (reasons.isEmpty() && copied) {
      reasons.addAll(withoutRoom(vmid, target));
    }
    if (!running) {
      return reasons.isEmpty() && !copied
          ? onStart(vmid, config, target)
          : MigrationVerdict.refusing(reasons);
    }
    // Also with local disks, for which the caller may have a remedy.
    if (!asksTarget) {
      return MigrationVerdict.refusing(reasons);
    }
    MigrationVerdict there;
    try {
      there = onArrival(vmid, config, target, options, true);
    } catch (Refused no) {
      there = MigrationVerdict.refusing(List.of(ErrorText.message(no)));
    } catch (TargetNode.Unreachable silent) {
      there = MigrationVerdict.unanswered(silent);
    }
    there.refusals().stream()
        .filter(why -> reasons.stream().map(Message::text).noneMatch(why.text()::equals))
        .forEach(reasons::add);
    return new MigrationVerdict(reasons, there.unknown());
  }

  /** The refusals that do not depend on the guest's hardware. */
  public List<Message> refusalsOfState(VmId vmid, GuestConfig config, boolean ignoreLock)
      throws IOException {
    List<Message> found = new ArrayList<>();
    refusal(() -> ConfigLock.requireUnlocked(vmid, config, ignoreLock)).ifPresent(found::add);
    if (!cluster.quorate()) {
      found.add(Message.of("migration.no-quorum", "the cluster has no quorum: see 'pvecm status'"));
    }
    return found;
  }

  /** Refuses with the first of {@link #refusalsOfState}. */
  public void requireState(VmId vmid, GuestConfig config, boolean ignoreLock) throws IOException {
    for (Message why : refusalsOfState(vmid, config, ignoreLock)) {
      throw new Refused(why);
    }
  }

  private interface Requirement {
    void run() throws IOException;
  }

  private static Optional<Message> refusal(Requirement requirement) throws IOException {
    try {
      requirement.run();
      return Optional.empty();
    } catch (Refused no) {
      return Optional.of(ErrorText.message(no));
    }
  }

  /**
   * Checks the running guest against the target.
   *
   * @throws Refused if the guest is in no state to be live-migrated
   * @throws TargetNode.Unreachable if the target's daemon does not listen
   */
  private MigrationVerdict onArrival(
      VmId vmid,
      VmConfig config,
      NodeName target,
      MigrationOptions options,
      boolean needsFreeMemory)
      throws IOException {
    Set<String> copied =
        new HashSet<>(new CopiedDisks(nodeStorages, options.storages()).of(vmid, config).keySet());
    localDrives(vmid, config).forEach(drive -> copied.add(drive.key()));
    LiveTargetCheck.RunningVm vm;
    try {
      vm = Uninterruptible.get(() -> arrivals.running(vmid));
    } catch (InvalidInput foreign) {
      throw new Refused(ErrorText.message(foreign), foreign);
    } catch (IOException busy) {
      return MigrationVerdict.undecided(
          Message.of(
              "migration.qemu-silent",
              "cannot query the VM's QEMU: {cause}",
              ErrorText.message(busy)));
    }
    try {
      return arrivals.ask(vmid, target, vm, copied, options.network(), needsFreeMemory);
    } catch (TargetNode.Unreachable starting) {
      throw starting;
    } catch (Refused | IOException silent) {
      return MigrationVerdict.unanswered(silent);
    }
  }

  /** An offline migration copies local disks. */
  private VmConfig copyable(VmId vmid, VmConfig config, NodeName target) throws IOException {
    try {
      return withoutCopied(vmid, config, target, TargetStorages.SAME);
    } catch (Refused snapshots) {
      return config;
    }
  }

  /** Why that node cannot receive disk copies. */
  private List<Message> withoutRoom(VmId vmid, NodeName target) {
    try {
      var unused = cluster.replicas(target).holding(vmid);
      return List.of();
    } catch (Refused | InvalidInput | IOException no) {
      return List.of(ErrorText.message(no));
    }
  }

  /** What that node lacks to start a stopped guest, but for CD images that it does without. */
  private MigrationVerdict onStart(VmId vmid, VmConfig config, NodeName target) throws IOException {
    List<Message> lacking;
    try {
      lacking = new ArrayList<>(cluster.target(target).obstacles(vmid, false));
    } catch (Refused | IOException silent) {
      return MigrationVerdict.unanswered(silent);
    }
    if (!lacking.isEmpty()) {
      for (String key : cdImages.unused(vmid, config)) {
        lacking.removeIf(why -> why.text().startsWith(key + ": "));
      }
      if (syncsReplica(vmid, config, target)) { // the migration creates what is missing there
        for (Drive drive : localDrives(config)) {
          lacking.removeIf(why -> why.text().startsWith(drive.key() + ": volume '"));
        }
      }
    }
    return MigrationVerdict.refusing(lacking);
  }

  private static Message stays(String device) {
    if (device.matches("amd-sev|intel-tdx")) {
      return Message.of(
          "migration.encrypted-memory",
          "{device} encrypts the VM's memory with a key of this host's CPU: shut the VM down to migrate it",
          device);
    }
    if (DriveKeys.VISIBLE_DRIVE.matcher(device).matches()) {
      return Message.of(
          "migration.temporary-writes",
          "{device} has snapshot=1, and its temporary writes cannot be migrated: shut the VM down to migrate it",
          device);
    }
    return Message.of(
        "migration.local-device",
        "{device} is a local device: delete the option, or shut the VM down to migrate it",
        device);
  }

  /** The CPU flags of all online nodes; none for a node that does not report them. */
  public SortedMap<String, Set<String>> cpuFlags() throws IOException {
    SortedMap<String, Set<String>> nodes = new TreeMap<>();
    nodes.put(
        settings.node().value(),
        CpuFlags.of(ReadLimit.DEFAULT.readString(Path.of("/proc/cpuinfo"))));
    for (NodeName node : others()) {
      try {
        nodes.put(node.value(), cluster.target(node).cpuFlags());
      } catch (Refused | IOException silent) {
        nodes.put(node.value(), Set.of());
      }
    }
    return nodes;
  }

  /** Whether it is a host disk that is not marked as shared. */
  private static boolean isOnlyHere(Drive drive) {
    return drive.device().isPresent() && !drive.properties().flag("shared", false);
  }

  /** The other nodes of the cluster, online or not. */
  public SortedSet<NodeName> allOthers() {
    SortedSet<NodeName> others = new TreeSet<>(cluster.nodes());
    others.remove(settings.node());
    return others;
  }

  /** The other online nodes. */
  public SortedSet<NodeName> others() {
    SortedSet<NodeName> others = new TreeSet<>(cluster.online());
    others.remove(settings.node());
    return others;
  }

  /** As {@link #localDrives(VmConfig)}, without the CD images that the guest does without. */
  public List<Drive> localDrives(VmId vmid, VmConfig config) throws IOException {
    List<Drive> local = localDrives(config);
    if (local.stream().anyMatch(CdImages::isImage)) {
      Set<String> unused = cdImages.unused(vmid, config);
      local.removeIf(drive -> unused.contains(drive.key()));
    }
    return local;
  }

  /** The drives whose volumes only this node can reach. */
  public List<Drive> localDrives(VmConfig config) throws IOException {
    List<Drive> local = new ArrayList<>();
    StorageConfig storages = nodeStorages.config();
    for (Drive drive : Drive.in(config.values())) {
      boolean reachable =
          drive.volume().stream()
              .flatMap(volume -> storages.storage(volume.storage()).stream())
              .anyMatch(StorageDefinition::shared);
      if (drive.volume().isPresent() && !reachable || isOnlyHere(drive)) {
        local.add(drive);
      }
    }
    return local;
  }

  /**
   * Refuses with the first obstacle. All of the guest's volumes count, including unused disks and
   * those of snapshots.
   */
  public void requireReachableDisks(VmId vmid, VmConfig config, NodeName target)
      throws IOException {
    StorageConfig storages = nodeStorages.config();
    ReplicatedDisks synced =
        ReplicatedDisks.forMigration(store, nodeStorages, vmid, config, target);
    Set<VolumeId> drives = new HashSet<>();
    if (!synced.disks().isEmpty()) {
      snapshotObstacle(config)
          .ifPresent(why -> {
            throw new Refused(why);
          });
      Drive.in(config.values()).forEach(drive -> drive.volume().ifPresent(drives::add));
    }
    for (VolumeId volume : ConfiguredDisks.owned(vmid, LostSnapshots.without(config))) {
      Optional<Message> why = obstacle(volume, false, storages, target);
      if (why.isPresent() && !synced.contains(volume) && !drives.contains(volume)) {
        throw new Refused(why.get());
      }
    }
    for (Message why : obstacles(vmid, config, target).values()) {
      throw new Refused(why);
    }
  }

  /**
   * The options that tie a running guest to this host: devices, encrypted memory, and disks that
   * discard their writes.
   */
  public List<String> localDevices(VmConfig config) {
    List<String> found = new ArrayList<>();
    config
        .values()
        .forEach((key, value) -> {
          boolean serial = key.matches("serial[0-3]") && value.startsWith("/dev/");
          boolean usb = key.matches("usb[0-9]+") && !value.startsWith("spice");
          boolean forgets = Drive.of(key, value).filter(Drive::discardsWrites).isPresent();
          if (serial
              || usb
              || forgets
              || key.matches("(hostpci|parallel|virtiofs)[0-9]+|ivshmem|amd-sev|intel-tdx")) {
            found.add(key);
          }
        });
    return found;
  }

  /**
   * Runs the checks of a live migration without side effects.
   *
   * @throws Refused one sentence with the remedy
   */
  public void check(VmId vmid, NodeName target, boolean ignoreLock) throws IOException {
    check(vmid, target, ignoreLock, DEFAULTS);
  }

  /** As {@link #check(VmId, NodeName, boolean)}, for a migration with those options. */
  public void check(VmId vmid, NodeName target, boolean ignoreLock, MigrationOptions options)
      throws IOException {
    checkHere(vmid, target, ignoreLock, options);

    try {
      // With local disks, 0.3.0 lets an administrator overcommit the target. Forecasts do not.
      boolean needsFreeMemory = !options.localDisks();
      for (Message why :
          onArrival(vmid, store.require(vmid), target, options, needsFreeMemory).refusals()) {
        throw new Refused(
            Message.of(
                "migration.refused",
                "cannot migrate VM {vmid} to node '{target}': {reason}",
                vmid,
                target,
                why));
      }
    } catch (TargetNode.Unreachable starting) {
      // The migration waits for the node's daemon, and then repeats this check.
    }
  }

  /**
   * As {@link #check(VmId, NodeName, boolean, MigrationOptions)}, without asking the other node.
   */
  public void checkHere(VmId vmid, NodeName target, boolean ignoreLock, MigrationOptions options)
      throws IOException {
    VmConfig config = store.require(vmid);
    requireTarget(config, vmid, target);
    requireState(vmid, config, ignoreLock);
    requireNoLocalDevices(config);
    requireDisks(vmid, config, target, options);
  }

  /** Refuses with the first of {@link #localDevices}. */
  public void requireNoLocalDevices(VmConfig config) {
    for (String device : localDevices(config)) {
      throw new Refused(stays(device));
    }
  }

  /** Refuses a guest with a disk that the target would not get with these options. */
  public void requireDisks(VmId vmid, VmConfig config, NodeName target, MigrationOptions options)
      throws IOException {
    if (options.localDisks()) {
      requireCopiedDisks(vmid, config, target, options.storages());
    } else {
      requireReachableDisks(vmid, config, target);
    }
  }

  /** The part of a forecast for an online target that is the same for all types of guest. */
  public List<Message> commonRefusals(VmId vmid, GuestConfig config, NodeName target)
      throws IOException {
    List<Message> reasons = refusalsOfState(vmid, config, false);
    firewallObstacle(vmid, config, target).ifPresent(reasons::add);
    return reasons;
  }

  /** Why the target would not filter a guest of any node. */
  public Optional<Message> firewallObstacle(VmId vmid, GuestConfig config, NodeName target)
      throws IOException {
    return cluster.lacksFirewall(target) && filter.guards(vmid, config)
        ? Optional.of(
            Message.of(
                "migration.target-without-firewall",
                "node '{target}' would not enforce the firewall rules of {guest}: upgrade Quorate"
                    + " there, or disable the guest's firewall",
                target,
                config.type().label(vmid)))
        : Optional.empty();
  }

  /** Refuses a target that is this node, is not online, or would not filter the guest. */
  public void requireTarget(GuestConfig config, VmId vmid, NodeName target) throws IOException {
    if (target.equals(settings.node())) {
      throw new Refused(
          Message.of(
              "migration.already-there",
              "{guest} is already on node '{target}'",
              config.type().label(vmid),
              target));
    }
    requireOnline(target);
    Optional<Message> unfiltered = firewallObstacle(vmid, config, target);
    if (unfiltered.isPresent()) {
      throw new Refused(unfiltered.get());
    }
  }

  /** A guest on an offline node can be neither started nor migrated until that node returns. */
  public void requireOnline(NodeName target) {
    if (!cluster.online().contains(target)) {
      throw new Refused(notOnline(target));
    }
  }

  private Message notOnline(NodeName target) {
    return cluster.nodes().contains(target) || cluster.address(target).isPresent()
        ? Message.of(
            "migration.target-offline", "node '{target}' is not online: see 'pvecm status'", target)
        : Message.of(
            "migration.unknown-node", "no such cluster node '{target}': see 'pvecm nodes'", target);
  }

  /** Refuses a guest with a disk that would not be copied, given those target storages. */
  public void requireCopiedDisks(
      VmId vmid, VmConfig config, NodeName target, TargetStorages storages) throws IOException {
    requireReachableDisks(vmid, withoutCopied(vmid, config, target, storages), target);
  }

  /** Whether the guest has disks that must be copied, or that are mapped to another storage. */
  public boolean needsCopies(VmId vmid, VmConfig config, NodeName target, TargetStorages storages)
      throws IOException {
    return !obstacles(vmid, config, target).isEmpty()
        || new CopiedDisks(nodeStorages, storages).renames(vmid, config);
  }

  /** The configuration that remains to be checked when disks are copied. */
  private VmConfig withoutCopied(
      VmId vmid, VmConfig config, NodeName target, TargetStorages storages) throws IOException {
    CopiedDisks copied = new CopiedDisks(nodeStorages, storages);
    Set<String> synced =
        ReplicatedDisks.forMigration(store, nodeStorages, vmid, config, target).keys(config);
    copied.requireSameNames(vmid, config, target, synced);
    VmConfig left = config;
    for (Map.Entry<String, StorageId> disk : copied.except(synced).of(vmid, config).entrySet()) {
      Optional<Message> no = copied.refusal(disk.getValue(), target);
      if (no.isPresent()) {
        throw new Refused(
            Message.of(
                "migration.target-storage-refused",
                "{disk}: {reason}; choose another storage with --targetstorage",
                disk.getKey(),
                no.get()));
      }
      if (!LostSnapshots.without(config).snapshots().isEmpty()) {
        throw new Refused(
            Message.of(
                "migration.disk-has-snapshots",
                "{disk} has snapshots, which are not copied: delete them first",
                disk.getKey()));
      }
      left = left.without(disk.getKey());
    }
    return left;
  }

  /** What prevents a migration because of the disks and devices of a VM of any node. */
  public List<Message> diskAndDeviceObstacles(VmId vmid, VmConfig config, NodeName target)
      throws IOException {
    List<Message> found = new ArrayList<>();
    for (String device : localDevices(config)) {
      found.add(Message.of("migration.has-local-device", "{device} is a local device", device));
    }
    found.addAll(obstacles(vmid, config, target).values());
    firewallObstacle(vmid, config, target).ifPresent(found::add);
    return found;
  }

  /** The console offers a remedy by this code and that of the reason. */
  private static Message ofDrive(Drive drive, Message reason) {
    return Message.of("migration.drive-obstacle", "{key}: {reason}", drive.key(), reason);
  }
}
