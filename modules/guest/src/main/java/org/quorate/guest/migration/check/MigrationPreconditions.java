package org.quorate.guest.migration.check;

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
import java.util.function.Predicate;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.config.Drive;
import org.quorate.guest.config.VmConfig;
import org.quorate.guest.migration.MigrationOptions;
import org.quorate.guest.migration.TargetStorages;
import org.quorate.guest.migration.disks.CopiedDisks;
import org.quorate.guest.migration.nodes.Cluster;
import org.quorate.guest.migration.nodes.TargetNode;
import org.quorate.guest.qemu.CpuFlags;
import org.quorate.guest.replication.source.ReplicatedDisks;
import org.quorate.guest.snapshot.LostSnapshots;
import org.quorate.guest.vmfiles.GuestSettings;
import org.quorate.guest.vmfiles.VmConfigStore;
import org.quorate.guest.volume.CdImages;
import org.quorate.guest.volume.GuestDisks;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.io.ReadLimit;
import org.quorate.model.replication.GuestReplicas;
import org.quorate.storage.StorageConfig;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;

/** Checks whether a guest can run on another node: its disks, its devices and the CPU. */
public final class MigrationPreconditions {
  private final GuestSettings settings;
  private final VmConfigStore store;
  private final Storages nodeStorages;
  private final CdImages cdImages;
  private final Cluster cluster;

  public MigrationPreconditions(
      GuestSettings settings,
      VmConfigStore store,
      Storages nodeStorages,
      CdImages cdImages,
      Cluster cluster) {
    this.settings = settings;
    this.store = store;
    this.nodeStorages = nodeStorages;
    this.cdImages = cdImages;

    this.cluster = cluster;
  }

  /**
   * Why the guest's disks prevent it from running there; one sentence each, by the disk's key.
   *
   * @return empty if nothing does
   */
  public SortedMap<String, String> obstacles(VmId vmid, VmConfig config, NodeName target)
      throws IOException {
    SortedMap<String, String> found = new TreeMap<>();
    StorageConfig storages = nodeStorages.config();
    for (Drive drive : Drive.in(config.values())) {
      Optional<VolumeId> volume = drive.volume();
      if (volume.isPresent()) {
        obstacle(volume.get(), drive.cdrom(), storages, target)
            .ifPresent(why -> found.put(drive.key(), drive.key() + ": " + why));
      } else if (isOnlyHere(drive)) {
        found.put(
            drive.key(),
            drive.key()
                + ": '"
                + drive.device().orElseThrow()
                + "' is a local host device: set shared=1 if every node can access it");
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
                  key
                      + " is not replicated: migrate with --with-local-disks, or move it to a shared storage");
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
      List<String> lacking = cluster.target(owner).obstacles(vmid, false);
      images.removeIf(key -> lacking.stream().noneMatch(why -> why.startsWith(key + ": ")));
      return images;
    } catch (Refused | IOException silent) {
      return Set.of();
    }
  }

  private Optional<String> snapshotObstacle(VmConfig config) throws IOException {
    return GuestReplicas.snapshotObstacle(store.catalogs().lookup().disks(config.text()));
  }

  /** Whether a migration to that node sends some of the guest's disks by syncing its replica. */
  public boolean syncsReplica(VmId vmid, VmConfig config, NodeName target) throws IOException {
    return !ReplicatedDisks.forMigration(store, nodeStorages, vmid, config, target)
        .disks()
        .isEmpty();
  }

  /** A replica holds only the current state of the disks, without their internal snapshots. */
  public void requireNoSnapshots(VmConfig config) {
    if (!LostSnapshots.without(config).snapshots().isEmpty()) {
      throw new Refused("its disks have snapshots, which are not copied: delete them first");
    }
  }

  private static Optional<String> obstacle(
      VolumeId volume, boolean image, StorageConfig storages, NodeName target) {
    Optional<StorageDefinition> storage = storages.storage(volume.storage());
    if (storage.isEmpty()) {
      return Optional.of("the storage of '" + volume + "' does not exist");
    }
    if (!storage.get().shared()) {
      return Optional.of(
          "'"
              + volume
              + "' is on local storage: "
              + (image ? "eject it first" : "move it to shared storage first"));
    }
    return storage.get().refusal(target);
  }

  /**
   * All known reasons why a guest of this node cannot migrate to another one; one sentence each,
   * with the remedy.
   *
   * @param running whether the guest runs, so that its devices must be migratable too
   */
  public List<String> reasons(VmId vmid, VmConfig config, NodeName target, boolean running)
      throws IOException {
    return reasons(vmid, config, target, running, false);
  }

  /**
   * As {@link #reasons(VmId, VmConfig, NodeName, boolean)}.
   *
   * @param copies whether a running guest's local disks are copied
   */
  public List<String> reasons(
      VmId vmid, VmConfig config, NodeName target, boolean running, boolean copies)
      throws IOException {
    if (!cluster.online().contains(target)) {
      return List.of(notOnline(target));
    }
    List<String> reasons = new ArrayList<>();
    if (running) {
      for (String device : localDevices(config)) {
        reasons.add(stays(device));
      }
    }
    VmConfig looked = running && !copies ? config : copyable(vmid, config, target);
    boolean copied = !looked.text().equals(config.text());
    reasons.addAll(obstacles(vmid, looked, target).values());
    if (reasons.isEmpty()) {
      reasons.addAll(copied ? withoutRoom(vmid, target) : there(vmid, target, running));
      if (syncsReplica(vmid, config, target)) { // the migration creates what is missing there
        for (Drive drive : localDrives(config)) {
          reasons.removeIf(why -> why.startsWith(drive.key() + ": volume '"));
        }
      }
    }
    return reasons;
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
  private List<String> withoutRoom(VmId vmid, NodeName target) {
    try {
      var unused = cluster.replicas(target).holding(vmid);
      return List.of();
    } catch (Refused | InvalidInput | IOException no) {
      return List.of(String.valueOf(no.getMessage()));
    }
  }

  /** What that node lacks, but for CD images that the guest does without. */
  private List<String> lacking(VmId vmid, NodeName target, boolean running) throws IOException {
    List<String> lacking = new ArrayList<>(cluster.target(target).obstacles(vmid, running));
    if (!lacking.isEmpty()) {
      for (String key : cdImages.unused(vmid, store.requireOnAnyNode(vmid))) {
        lacking.removeIf(why -> why.startsWith(key + ": "));
      }
    }
    return lacking;
  }

  private List<String> there(VmId vmid, NodeName target, boolean running) {
    try {
      return lacking(vmid, target, running);
    } catch (Refused | IOException silent) {
      return List.of(String.valueOf(silent.getMessage()));
    }
  }

  private static String stays(String device) {
    if (device.matches("amd-sev|intel-tdx")) {
      return device
          + " encrypts the VM's memory with a key of this host's CPU: shut the VM down to migrate it";
    }
    if (device.matches("(ide|sata|scsi|virtio)[0-9]+")) {
      return device
          + " has snapshot=1, and its temporary writes cannot be migrated: shut the VM down to migrate it";
    }
    return device + " is a local device: delete the option, or shut the VM down to migrate it";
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
          .ifPresent(
              why -> {
                throw new Refused(why);
              });
      Drive.in(config.values()).forEach(drive -> drive.volume().ifPresent(drives::add));
    }
    for (VolumeId volume : GuestDisks.owned(vmid, LostSnapshots.without(config))) {
      Optional<String> why = obstacle(volume, false, storages, target);
      if (why.isPresent() && !synced.contains(volume) && !drives.contains(volume)) {
        throw new Refused(why.get());
      }
    }
    for (String why : obstacles(vmid, config, target).values()) {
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
        .forEach(
            (key, value) -> {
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
    check(
        vmid,
        target,
        ignoreLock,
        new MigrationOptions(0, MigrationOptions.DOWNTIME_MS, Optional.empty()));
  }

  /** As {@link #check(VmId, NodeName, boolean)}, for a migration with those options. */
  public void check(VmId vmid, NodeName target, boolean ignoreLock, MigrationOptions options)
      throws IOException {
    checkHere(vmid, target, ignoreLock, options);
    List<Drive> images = CdImages.in(store.require(vmid).values());
    if (!options.localDisks()) {
      requireWelcome(vmid, target, why -> true);
    } else if (!images.isEmpty()) { // the disks are not there yet, but a CD image has to be
      requireWelcome(
          vmid, target, why -> images.stream().anyMatch(cd -> why.startsWith(cd.key() + ": ")));
    }
  }

  /**
   * As {@link #check(VmId, NodeName, boolean, MigrationOptions)}, without asking the other node.
   */
  public void checkHere(VmId vmid, NodeName target, boolean ignoreLock, MigrationOptions options)
      throws IOException {
    VmConfig config = store.require(vmid);
    ConfigLock.requireUnlocked(vmid, config, ignoreLock);
    requireTarget(vmid, target);
    if (!cluster.quorate()) {
      throw new Refused("the cluster has no quorum: see 'pvecm status'");
    }
    for (String device : localDevices(config)) {
      throw new Refused(stays(device));
    }
    if (options.localDisks()) {
      requireCopiedDisks(vmid, config, target, options.storages());
    } else {
      requireReachableDisks(vmid, config, target);
    }
  }

  /** Refuses a target that is this node, or is not online. */
  public void requireTarget(VmId vmid, NodeName target) {
    if (target.equals(settings.node())) {
      throw new Refused("VM " + vmid + " is already on node '" + target + "'");
    }
    requireOnline(target);
  }

  /** A guest on an offline node can be neither started nor migrated until that node returns. */
  public void requireOnline(NodeName target) {
    if (!cluster.online().contains(target)) {
      throw new Refused(notOnline(target));
    }
  }

  private String notOnline(NodeName target) {
    return cluster.nodes().contains(target) || cluster.address(target).isPresent()
        ? "node '" + target + "' is not online: see 'pvecm status'"
        : "no such cluster node '" + target + "': see 'pvecm nodes'";
  }

  private void requireWelcome(VmId vmid, NodeName target, Predicate<String> counts) {
    List<String> reasons;
    try {
      reasons = lacking(vmid, target, true).stream().filter(counts).toList();
    } catch (TargetNode.Unreachable starting) {
      return; // the migration itself retries until the node's daemon is up
    } catch (Refused | IOException silent) {
      reasons = List.of(String.valueOf(silent.getMessage()));
    }
    for (String why : reasons) {
      throw new Refused("cannot migrate VM " + vmid + " to node '" + target + "': " + why);
    }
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
      Optional<String> no = copied.refusal(disk.getValue(), target);
      if (no.isPresent()) {
        throw new Refused(
            disk.getKey() + ": " + no.get() + "; choose another storage with --targetstorage");
      }
      if (!LostSnapshots.without(config).snapshots().isEmpty()) {
        throw new Refused(
            disk.getKey() + " has snapshots, which are not copied: delete them first");
      }
      left = left.without(disk.getKey());
    }
    return left;
  }

  /**
   * QEMU does not check this: the guest would resume and its programs would crash on illegal
   * instructions.
   */
  public void requireSameCpu(VmId vmid, NodeName target, Progress progress) throws IOException {
    Set<String> there = Set.of();
    try {
      there = cluster.target(target).cpuFlags();
    } catch (Refused | IOException silent) {
      progress.line(String.valueOf(silent.getMessage()));
    }
    if (there.isEmpty()) {
      progress.warn(
          "cannot determine whether the CPU of node '"
              + target
              + "' has all features of this node's CPU");
      return;
    }
    Set<String> missing =
        CpuFlags.missing(
            CpuFlags.of(ReadLimit.DEFAULT.readString(Path.of("/proc/cpuinfo"))), there);
    if (!missing.isEmpty()) {
      throw new Refused(
          "VM "
              + vmid
              + " has the CPU type 'host', and the CPU of node '"
              + target
              + "' lacks "
              + String.join(", ", missing)
              + ": shut the VM down to migrate it, or use a CPU type that both nodes support");
    }
  }

  /** As {@link #reasons(VmId, VmConfig, NodeName, boolean)}, and what that node's CPU lacks. */
  public List<String> reasonsWithCpu(VmId vmid, VmConfig config, NodeName target, boolean running)
      throws IOException {
    List<String> reasons = reasons(vmid, config, target, running);
    String cpu = config.values().getOrDefault("cpu", "");
    if (reasons.isEmpty() && running && cpu.matches("(|.*\\bcputype=)host(,.*)?")) {
      try {
        requireSameCpu(vmid, target, Progress.SILENT);
      } catch (Refused lacking) {
        return List.of(String.valueOf(lacking.getMessage()));
      }
    }
    return reasons;
  }

  /** What prevents a migration because of the disks and devices of a VM of any node. */
  public List<String> diskAndDeviceObstacles(VmId vmid, VmConfig config, NodeName target)
      throws IOException {
    List<String> found = new ArrayList<>();
    for (String device : localDevices(config)) {
      found.add(device + " is a local device");
    }
    found.addAll(obstacles(vmid, config, target).values());
    return found;
  }
}
