package org.quorate.offsite.store;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.quorate.container.config.MountPoint;
import org.quorate.guest.restore.ConfigLines;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.offsite.store.history.DamagedHistory;
import org.quorate.offsite.store.history.ReplicaHistory;
import org.quorate.offsite.store.history.ReplicaManifest;
import org.quorate.offsite.store.history.StoredPoint;
import org.quorate.storage.DirectoryLayout;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;
import org.quorate.tree.remote.GuestDefinition;
import org.quorate.tree.remote.GuestIdentity;
import org.quorate.tree.remote.GuestOwnership;
import org.quorate.tree.remote.RemoteName;
import org.quorate.tree.remote.ReplicaIndex;
import org.quorate.tree.remote.SenderState;

/** Checks what another cluster announces, and opens its sync. */
final class Intake implements ReplicaIntake {
  /** Each replica has a file in /etc/pve. */
  private static final int MAX_REPLICAS = 2000;

  /** A set of a disk's blocks then takes 64 MiB of memory. */
  private static final long MAX_DISK_BYTES = 64L << 40;

  /** That of a file in /etc/pve. */
  private static final int MAX_TEXT_CHARS = 1 << 20;

  /** That of a guest which has never changed its cluster. */
  private static final long FIRST_GENERATION = 1;

  private static final int MAX_NAME_CHARS = 255;
  private static final int SECTOR_BYTES = 512;

  /** A point is taken when its sync begins; a larger age is no measurement. */
  private static final Duration MAX_AGE = Duration.ofDays(365);

  /** For the volumes to receive the previous point. */
  private static final Duration LOCK_WAIT = Duration.ofMinutes(5);

  private static final Pattern ID = Pattern.compile("[0-9a-f]{16}");

  /** The options that name snippets and mapped devices. */
  private static final Pattern HOST_RESOURCES =
      Pattern.compile("cicustom|(hostpci|usb|virtiofs)[0-9]+");

  private final StoreContext context;
  private final Keepers keepers;
  private final Upkeep upkeep;

  Intake(StoreContext context, Keepers keepers, Upkeep upkeep) {
    this.context = context;
    this.keepers = keepers;
    this.upkeep = upkeep;
  }

  @Override
  public NodeName keeper(RemoteName from, GuestIdentity guest, Set<String> storages)
      throws IOException {
    var own = index(from, guest);
    return keepers.forSync(from, guest, storages);
  }

  private Optional<ReplicaIndex> index(RemoteName from, GuestIdentity guest) throws IOException {
    Optional<ReplicaIndex> index = keepers.find(guest);
    if (index.isPresent() && !index.get().remote().equals(from.value())) {
      throw notExpected(from, guest);
    }
    return index;
  }

  @Override
  public void requireFreeId(GuestIdentity guest, VmId here) throws IOException {
    if (context.ownership().of(guest).isEmpty()
        && (context.node().home(here).isPresent() || isOthers(guest, here))) {
      throw idTaken(here);
    }
  }

  private boolean isOthers(GuestIdentity guest, VmId vmid) throws IOException {
    return context.indexes().reserves(vmid)
        && context.indexes().read(vmid).filter(index -> index.guest().equals(guest)).isEmpty();
  }

  private Refused idTaken(VmId vmid) throws IOException {
    if (context.indexes().reserves(vmid) && context.node().home(vmid).isEmpty()) {
      return new Refused(
          Message.of(
              "remote-replica.id-has-replica",
              "the ID {vmid} is held by another replica in the receiving cluster. If that is from before this guest was destroyed and restored, remove it there with 'quorate remote replica remove {vmid}'; otherwise give the guest another ID with 'quorate remote set NAME --id-map' in the sending cluster",
              vmid));
    }
    return new Refused(
        Message.of(
            "remote-replica.id-taken",
            "the ID {vmid} is taken in the receiving cluster: give the guest another one with 'quorate remote set NAME --id-map' in the sending cluster",
            vmid));
  }

  static GuestOwnership.Claim requireStandby(
      StoreContext context, RemoteName from, GuestIdentity guest) throws IOException {
    return context
        .ownership()
        .of(guest)
        .filter(claim -> claim.remote().equals(from))
        .filter(claim ->
            claim.role() == GuestOwnership.Role.STANDBY
                || claim.role() == GuestOwnership.Role.SUPERSEDED)
        .orElseThrow(() -> notExpected(from, guest));
  }

  private static Refused notExpected(RemoteName from, GuestIdentity guest) {
    return new Refused(
        Message.of(
            "remote-replica.not-expected",
            "the receiving cluster takes no recovery points of guest {guest} from remote '{remote}', which is not its owner: see 'quorate remote guests' there",
            guest,
            from));
  }

  @Override
  public Map<String, String> grantedBefore(GuestIdentity guest, GuestDefinition sent)
      throws IOException {
    Optional<GuestOwnership.Claim> claim = context.ownership().of(guest);
    Optional<ReplicaConfig> old =
        claim.isPresent()
            ? context.node().config(sent.type(), claim.get().vmid())
            : Optional.empty();
    Map<String, String> same =
        new HashMap<>(old.map(one -> one.file().values()).orElseGet(TreeMap::new));
    same.keySet().removeIf(key -> !HOST_RESOURCES.matcher(key).matches());
    same.entrySet().retainAll(ReplicaConfig.of(sent).file().values().entrySet());
    return same;
  }

  @Override
  public Inventory inventory(RemoteName from, GuestIdentity guest) throws IOException {
    ReplicaIndex index = index(from, guest).orElse(null);
    Path directory = index == null ? null : keepers.of(index.id()).directory(index);
    if (index == null
        || directory == null
        || (index.points().isEmpty() && !ReplicaHistory.exists(directory))) {
      return new Inventory(Optional.empty(), List.of(), Optional.empty());
    }
    ReplicaManifest manifest =
        ReplicaHistory.open(directory, context.segmentBytes(), () -> {}).manifest();
    return new Inventory(
        manifest.newest().map(StoredPoint::id),
        manifest.newest().map(StoredPoint::disks).orElse(List.of()).stream()
            .map(disk -> new Disk(disk.key(), disk.identity(), disk.bytes()))
            .toList(),
        Optional.ofNullable(manifest.incoming()).map(ReplicaManifest.Incoming::point));
  }

  @Override
  public IncomingPoint begin(
      RemoteName from, GuestIdentity guest, NewPoint point, Progress progress)
      throws IOException, InterruptedException {
    Instant now = context.clock().instant();
    VmId vmid = requireStandby(context, from, guest).vmid();
    requireValid(point);
    Instant taken = now.minus(point.age());
    KeptReplica replica = keepers.of(vmid);
    try (KeptReplica.Held held = replica.lock(LOCK_WAIT)) {
      GuestOwnership.Claim claim = requireStandby(context, from, guest);
      GuestType type = point.guest().type();
      Optional<ReplicaIndex> known = index(from, guest);
      boolean neverHere =
          claim.role() == GuestOwnership.Role.STANDBY && claim.generation() <= FIRST_GENERATION;
      if (isOthers(guest, vmid)
          || (neverHere && known.isEmpty() && context.node().home(vmid).isPresent())
          || known.filter(index -> index.type() != type).isPresent()) {
        throw idTaken(vmid);
      }
      if (known.isPresent()) {
        keepers.takeOver(known.get(), keepers.forSync(from, guest, Set.of()));
        var here = replica.index();
      }
      ReplicaConfig sent = ReplicaConfig.of(point.guest()).current();
      Optional<ReplicaConfig> old = oldConfig(vmid, sent);
      Map<String, String> returning =
          old.isPresent() ? returning(point.guest().sender(), sent, old.get()) : Map.of();
      List<StoredPoint.Disk> disks = place(point, sent, old, returning.keySet());
      if (known.isEmpty()) {
        create(claim, point, disks);
      }
      replica.endSync();
      ReplicaHistory history = replica.open();
      markSuspects(replica, history, point.guest().sender().missedWrite());
      requireWithinLimits(replica, history, point, disks);
      GuestDefinition definition =
          point
              .guest()
              .withConfig(
                  vmid,
                  old.map(left -> sent.withPlacementOf(left, returning.keySet()))
                      .orElse(sent)
                      .text())
              .withSender(point.guest().sender().withReturning(returning));
      try {
        if (old.isPresent()) {
          new OldDisks(replica, history, claim).takeIn(point.id(), disks, progress);
        }
        if (claim.role() == GuestOwnership.Role.SUPERSEDED) {
          standBy(guest, history);
        }
        KeptReplica.Outlook outlook = replica.check(definition, history);
        outlook.warnings().forEach(warning -> progress.warn(warning.text()));
        PointWriter sync =
            new PointWriter(
                replica,
                history,
                point,
                definition,
                outlook,
                disks,
                taken,
                () -> upkeep.later(vmid));
        replica.writer = sync;
        return sync;
      } catch (DamagedHistory damage) {
        replica.record(history, damage);
        throw damage;
      }
    }
  }

  /** Before any data arrives, because this sync may never end. */
  private static void markSuspects(
      KeptReplica replica, ReplicaHistory history, @Nullable Long missedWrite) throws IOException {
    if (missedWrite != null) {
      ReplicaManifest before = history.manifest();
      ReplicaManifest marked =
          before.withPoints(
              before.points().stream().map(one -> one.afterMissedWrite(missedWrite)).toList());
      if (!marked.equals(before)) {
        history.update(marked);
      }
      replica.publish(marked);
    }
  }

  private void standBy(GuestIdentity guest, ReplicaHistory history) throws IOException {
    long generation = context.ownership().standBy(guest).generation();
    ReplicaManifest.OldGuest read = history.manifest().oldGuest();
    if (read != null) {
      history.update(
          history
              .manifest()
              .withOldGuest(
                  new ReplicaManifest.OldGuest(
                      generation, read.digest(), read.sequence(), read.conflicts())));
    }
  }

  private static void requireValid(NewPoint point) {
    GuestDefinition guest = point.guest();
    require(ID.matcher(point.id()).matches(), "id");
    require(!point.age().isNegative() && point.age().compareTo(MAX_AGE) <= 0, "age");
    require(guest.config().length() <= MAX_TEXT_CHARS, "config");
    require(guest.firewall().orElse("").length() <= MAX_TEXT_CHARS, "firewall");
    ReplicaConfig config = ReplicaConfig.of(guest);
    require(config.name().length() <= MAX_NAME_CHARS, "name");
    Set<String> keys = new HashSet<>(config.disks().keySet());
    Set<String> identities = new HashSet<>();
    for (Disk disk : point.disks()) {
      require(
          keys.remove(disk.key())
              && ID.matcher(disk.identity()).matches()
              && identities.add(disk.identity())
              && disk.bytes() > 0
              && disk.bytes() <= MAX_DISK_BYTES
              && disk.bytes() % SECTOR_BYTES == 0,
          disk.key());
    }
    require(!keys.contains(MountPoint.ROOTFS), MountPoint.ROOTFS);
  }

  private static void require(boolean valid, String part) {
    if (!valid) {
      throw new InvalidInput(
          Message.of(
              "remote-replica.invalid-point",
              "cannot accept the recovery point: its '{part}' is missing, repeated or out of range",
              Quoted.of(part)));
    }
  }

  /** The configuration that a returning guest left; another guest with its ID is refused. */
  private Optional<ReplicaConfig> oldConfig(VmId vmid, ReplicaConfig sent) throws IOException {
    Optional<ReplicaConfig> old = context.node().config(sent.type(), vmid);
    if (old.isEmpty()
        ? context.node().home(vmid).isPresent()
        : new ConfigLines(old.get().text()).isOtherGuestThan(new ConfigLines(sent.text()))) {
      throw new Refused(
          Message.of(
              "remote-replica.other-guest",
              "guest {vmid} of the receiving cluster is on another node, or has another type, UUID or MAC address than the one that is sent: if it is an outdated copy, destroy it there",
              vmid));
    }
    return old;
  }

  /**
   * The options that get their old place back: the sender has not changed them, the old
   * configuration still has the place that they came from, and that place still exists.
   */
  private Map<String, String> returning(SenderState sender, ReplicaConfig sent, ReplicaConfig old)
      throws IOException {
    Map<String, String> before = old.placement();
    Map<String, String> returning = new HashMap<>();
    for (String key : sent.placement().keySet()) {
      String place = sender.returning().get(key);
      if (place != null
          && place.equals(before.get(key))
          && sent.disks().containsKey(key) == old.disks().containsKey(key)
          && isAvailable(old, key)) {
        returning.put(key, place);
      }
    }
    return returning;
  }

  private boolean isAvailable(ReplicaConfig old, String key) throws IOException {
    String bridge = old.bridges().get(key);
    VolumeId disk = old.disks().get(key);
    try {
      if (disk != null) {
        context.node().requireContent(old.type(), disk.storage());
      }
    } catch (InvalidInput | Refused gone) {
      return false;
    }
    return bridge == null || context.hasBridge().test(bridge);
  }

  /** The returning disks keep their storages and formats. */
  private List<StoredPoint.Disk> place(
      NewPoint point, ReplicaConfig sent, Optional<ReplicaConfig> old, Set<String> returning)
      throws IOException {
    Map<String, VolumeId> volumes = new HashMap<>(sent.disks());
    Map<String, VolumeId> left = old.map(ReplicaConfig::replicatedDisks).orElseGet(TreeMap::new);
    left.keySet().retainAll(returning);
    volumes.putAll(left);
    List<StoredPoint.Disk> disks = new ArrayList<>();
    for (Disk disk : point.disks()) {
      VolumeId volume = Objects.requireNonNull(volumes.get(disk.key()));
      StorageId storage = volume.storage();
      boolean qcow2 =
          DirectoryLayout.format(volume) == DiskFormat.QCOW2
              && sent.drives().stream()
                  .anyMatch(drive -> drive.key().equals(disk.key()) && !drive.isRawOnly());
      DiskFormat format =
          context.storages().format(storage, qcow2 ? DiskFormat.QCOW2 : DiskFormat.RAW);
      context.node().requireContent(sent.type(), storage);
      disks.add(
          new StoredPoint.Disk(
              disk.key(), disk.identity(), disk.bytes(), "", storage.value(), format));
    }
    return disks;
  }

  private void create(GuestOwnership.Claim claim, NewPoint point, List<StoredPoint.Disk> disks)
      throws IOException {
    if (ReplicaIndex.ids(context.node().etcPve()).size() >= MAX_REPLICAS) {
      throw new Refused(
          Message.of(
              "remote-replica.too-many-replicas",
              "the receiving cluster has the maximum of {count} replicas: remove some there",
              MAX_REPLICAS));
    }
    context
        .indexes()
        .write(
            new ReplicaIndex(
                ReplicaIndex.FORMAT,
                claim.identity().value(),
                claim.remote().value(),
                point.guest().type(),
                point.sourceId().value(),
                claim.vmid().value(),
                ReplicaConfig.of(point.guest()).name(),
                context.node().name().value(),
                historyStorage(claim, disks).value(),
                0,
                false,
                List.of(),
                null,
                List.of(),
                null,
                List.of()));
  }

  /**
   * The chosen one, or else the first storage of a disk that has files. A cluster that has only
   * sent guests has chosen none, so a returning guest may also use a local directory.
   */
  private StorageId historyStorage(GuestOwnership.Claim claim, List<StoredPoint.Disk> disks)
      throws IOException {
    RemoteName from = claim.remote();
    Storages storages = context.storages();
    Optional<StorageId> chosen = context.policy(from).historyStorage();
    if (chosen.isPresent()) {
      var usable = storages.files(chosen.get());
      return chosen.get();
    }
    for (StoredPoint.Disk disk : disks) {
      StorageDefinition storage = storages.definition(new StorageId(disk.storage()));
      if (storages.hasFiles(storage)) {
        return storage.id();
      }
    }
    Optional<StorageId> own =
        context.node().home(claim.vmid()).isPresent()
            ? context.emptiestDirectory()
            : Optional.empty();
    if (own.isPresent()) {
      return own.get();
    }
    throw new Refused(
        Message.of(
            "remote-replica.no-history-storage",
            "the receiving cluster has no storage for the recovery points, because the guest's storages hold no files: choose a directory or network file system there with 'quorate remote set {remote} --history-storage STORAGE'",
            from));
  }

  private void requireWithinLimits(
      KeptReplica replica, ReplicaHistory history, NewPoint point, List<StoredPoint.Disk> disks)
      throws IOException {
    RemoteName from = new RemoteName(replica.index().remote());
    ReplicaPolicy policy = context.policy(from);
    require(history.manifest().point(point.id()).isEmpty(), "id");
    if (history.manifest().points().size() >= policy.maxPoints() || replica.full != null) {
      replica.keepOnly(history, replica.retained(history));
      replica.compact(history);
    } else if (history.manifest().incoming() != null) {
      replica.compact(history);
    }
    if (history.manifest().points().size() >= policy.maxPoints()) {
      throw replica.refuse(
          history,
          Message.of(
              "remote-replica.too-many-points",
              "the replica {vmid} has the maximum of {count} recovery points: sync less often, or change 'replica-keep' or 'replica-max-points' of remote '{remote}' on the receiving cluster",
              replica.vmid,
              policy.maxPoints(),
              from));
    }
    if (disks.stream().mapToLong(StoredPoint.Disk::bytes).sum() > policy.maxBytes()) {
      throw replica.refuse(history, PointWriter.tooLarge(replica.vmid, from, policy.maxBytes()));
    }
    Optional<Message> noRoom = context.lackOfRoom(from, replica.index().storage(), 0);
    if (noRoom.isPresent()) {
      throw replica.refuse(history, noRoom.get());
    }
  }
}
