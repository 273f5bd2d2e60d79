package org.quorate.offsite.source;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.quorate.blocks.BackupBitmap;
import org.quorate.blocks.CopyProgress;
import org.quorate.blocks.Distrust;
import org.quorate.blocks.changes.BackupSeries;
import org.quorate.blocks.changes.BitmapSeries;
import org.quorate.blocks.changes.IdleDisks;
import org.quorate.blocks.stream.BlockReader;
import org.quorate.blocks.stream.BlockTransfer;
import org.quorate.blocks.stream.Connection;
import org.quorate.guest.GuestLocks;
import org.quorate.migration.replication.SyncRound;
import org.quorate.migration.replication.SyncRound.Answer;
import org.quorate.migration.replication.source.SyncStages;
import org.quorate.model.ByteSize;
import org.quorate.model.GuestType;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.offsite.sync.KnownBlocks;
import org.quorate.offsite.sync.SyncMessages;
import org.quorate.offsite.sync.SyncProposal;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.Volume;
import org.quorate.storage.tracking.TrackingRecord;
import org.quorate.vm.config.Drive;

/**
 * The source's end of one sync: executes the stages of {@link SyncRound}. The guest's lock is not
 * held while the other cluster prepares or commits, and is yielded while the blocks are sent.
 */
final class OutgoingSync implements SyncStages, Closeable {
  /** They are stored in /etc/pve. */
  private static final int MAX_WARNINGS = 4;

  private final RemoteSyncSource.Node node;
  private final IdleDisks idleDisks;
  private final RemoteSyncSource.Request request;
  private final VmId vmid;
  private final SyncPeer peer;
  private final SentGuest guest;
  private final SyncProposal proposal;
  private final Progress progress;
  private final OwnerWatch owner;

  /** By key; filled by {@link #ask}. */
  private final Map<String, List<KnownBlocks>> known = new HashMap<>();

  /** By key, the points since which a stopped guest's disk has not changed; see {@link #take}. */
  private final Map<String, Set<String>> unchanged = new HashMap<>();

  /** Filled by {@link #ask}. */
  private final List<String> warnings = new ArrayList<>();

  /** Set by {@link #ask}. */
  private @Nullable Connection connection;

  /** These three are set by {@link #take}, and reset when the disks are no longer needed. */
  private GuestLocks.@Nullable Held lock;

  private @Nullable Closeable yielding;
  private @Nullable DiskViews views;

  /** Set when the sync makes way for another operation; also by the thread that watches it. */
  private volatile boolean passed;

  /** Set when the other cluster was not reached. */
  private boolean unreachable;

  /** Set by {@link #take} if the proposed sizes no longer hold. */
  private boolean grown;

  /** Set by the first attempt to commit. */
  private boolean committing;

  OutgoingSync(
      RemoteSyncSource.Node node,
      IdleDisks idleDisks,
      RemoteSyncSource.Request request,
      SyncPeer peer,
      SentGuest guest,
      SyncProposal proposal,
      Progress progress) {
    this.node = node;
    this.idleDisks = idleDisks;
    this.request = request;
    this.vmid = request.guest();
    this.peer = peer;
    this.guest = guest;
    this.proposal = proposal;
    this.progress = progress;
    this.owner = new OwnerWatch(node, vmid);
  }

  /**
   * Whether it has failed because the guest was busy, its job was stopped, or it {@link #hasGrown}.
   */
  boolean hasPassed() {
    return passed || grown;
  }

  boolean hasGrown() {
    return grown;
  }

  boolean hasLostLink() {
    return unreachable || (connection != null && connection.isBroken());
  }

  long sentBytes() {
    return connection().sentBytes();
  }

  private Connection connection() {
    return Objects.requireNonNull(connection, "the sync was not proposed");
  }

  private SyncMessages messages() {
    return new SyncMessages(connection());
  }

  private DiskViews views() {
    return Objects.requireNonNull(views, "the point in time was not taken");
  }

  @Override
  public Answer carryOut(SyncRound.Stage stage) throws IOException, InterruptedException {
    return switch (stage) {
      case ASK -> ask();
      case TAKE -> take();
      case SEND -> send();
      case COMMIT -> commit();
      case KEEP -> keep();
      case WHOLE, FAILED -> throw new IllegalStateException("the sync has already finished");
    };
  }

  private boolean goesOn(boolean locked) {
    if (!request.goOn().getAsBoolean() || (locked && node.waiters().isWanted(vmid))) {
      passed = true;
    }
    return !passed;
  }

  private Answer ask() throws IOException, InterruptedException {
    Set<String> storages = new TreeSet<>();
    for (SentGuest.Disk disk : guest.disks()) {
      storages.add(proposal.mappings().storages().of(disk.volume().id().storage().toString()));
    }
    try {
      connection = Connection.over(peer.open(storages), request.job().bytesPerSecond());
    } catch (IOException | Refused failed) {
      unreachable = true; // nothing was read yet, so another attempt costs little
      throw failed;
    }
    connection()
        .run(
            _ -> {
              messages().propose(proposal);
              messages().receiveLog(this::log);
              for (SentGuest.Disk disk : guest.disks()) {
                known.put(disk.key(), messages().receiveKnown(disk.bytes()));
              }
            },
            () -> goesOn(false));
    return Answer.DONE;
  }

  private void log(String line) {
    progress.line(request.remote() + ": " + line);
    if (line.startsWith(SyncMessages.WARNING) && warnings.size() < MAX_WARNINGS) {
      warnings.add(line.substring(SyncMessages.WARNING.length()));
    }
  }

  /** What the other cluster has said about a failover from this point. */
  List<String> warnings() {
    return List.copyOf(warnings);
  }

  private List<KnownBlocks> known(SentGuest.Disk disk) {
    return known.getOrDefault(disk.key(), List.of());
  }

  private Answer take() throws IOException, InterruptedException {
    lock = node.lock(vmid, progress);
    if (lock == null || !node.describe(vmid).matches(guest)) {
      passed = true;
      return Answer.NOT_DONE;
    }
    owner.require();
    owner.guard(connection());
    node.replication().requireOwnDisks(vmid);
    yielding = node.waiters().yieldAfter(vmid, request.turn());
    Set<String> earlier = new HashSet<>();
    known.values().forEach(all -> all.forEach(one -> earlier.add(one.point())));
    TrackingRecord tracking = node.storages().changeTracking().beginCopy(vmid);
    UnaryOperator<String> generations = key -> tracking.generation(guest.generation(), key);
    List<SentGuest.Disk> needed = new ArrayList<>();
    for (SentGuest.Disk disk : guest.disks()) {
      if (!guest.inUse() && !keepsBitmaps(disk) && !disk.isTree()) { // the host may edit a tree
        noteIdle(disk, generations.apply(disk.key()), earlier);
      }
      if (keepsBitmaps(disk) || !select(disk, _ -> Optional.empty()).isEmpty()) {
        needed.add(disk);
      }
    }
    String prefix = BackupBitmap.prefix("remote " + request.remote());
    Function<String, BitmapSeries> series =
        key ->
            new BackupSeries(prefix, BackupSeries.identity(generations.apply(key), key), earlier);
    views =
        switch (guest.type()) {
          case VM -> new VmViews(node, vmid, needed, series, proposal.point(), progress);
          case CONTAINER ->
              new ContainerViews(node, vmid, needed, guest.inUse(), this::requireTurn, progress);
        };
    views.take();
    grown = views.hasGrown();
    return grown ? Answer.NOT_DONE : Answer.DONE;
  }

  /** Called repeatedly while a staging image is updated, by programs that end when they stall. */
  private void requireTurn() throws IOException {
    connection().requireOpen();
    connection().reportProgress();
    if (!goesOn(true)) {
      throw new IOException("the sync has made way for another operation");
    }
  }

  /** Whether the new point needs a bitmap in the image or a mark on the storage. */
  private boolean keepsBitmaps(SentGuest.Disk disk) throws IOException {
    Volume volume = disk.volume();
    return guest.type() == GuestType.VM
        && !Drive.isFirmwareKey(disk.key())
        && (volume.format() == DiskFormat.QCOW2
            || node.storages().changes(volume.id()).isPresent());
  }

  private void noteIdle(SentGuest.Disk disk, String generation, Set<String> earlier)
      throws IOException {
    String value = org.quorate.model.config.GuestSummary.parse(guest.config()).get(disk.key(), "");
    if (Distrust.ofWriters(
            node.storages()::usage, vmid, disk.key(), value, disk.volume().id(), progress)
        .isEmpty()) {
      String identity = BackupSeries.identity(generation, disk.key());
      unchanged.put(
          disk.key(),
          idleDisks.note(vmid, disk.volume().id(), identity, earlier, proposal.point()));
    }
  }

  /** A disk's dirty bitmaps, by their point. */
  private interface Changes {
    Optional<BitSet> since(String point) throws IOException, InterruptedException;
  }

  /** The blocks that the target may lack. */
  private BitSet select(SentGuest.Disk disk, Changes changes)
      throws IOException, InterruptedException {
    BitSet selected = BlockTransfer.allBlocks(disk.bytes());
    for (KnownBlocks there : known(disk)) {
      Optional<BitSet> changed =
          unchanged.getOrDefault(disk.key(), Set.of()).contains(there.point())
              ? Optional.of(new BitSet())
              : changes.since(there.point());
      if (changed.isPresent()) {
        BitSet equal = (BitSet) there.blocks().clone();
        equal.andNot(changed.get());
        selected.andNot(equal);
      }
    }
    return selected;
  }

  private Answer send() throws IOException, InterruptedException {
    Map<SentGuest.Disk, BitSet> selections = new LinkedHashMap<>();
    for (SentGuest.Disk disk : guest.disks()) {
      selections.put(disk, select(disk, point -> views().changesSince(disk, point)));
    }
    connection()
        .run(
            _ -> {
              for (BitSet selected : selections.values()) {
                messages().sendBlocks(selected);
              }
              for (Map.Entry<SentGuest.Disk, BitSet> disk : selections.entrySet()) {
                send(disk.getKey(), disk.getValue());
              }
            },
            () -> goesOn(true));
    views().confirm();
    owner.require(); // else another node may have written to what was read
    return Answer.DONE;
  }

  private void send(SentGuest.Disk disk, BitSet selected) throws IOException, InterruptedException {
    if (selected.isEmpty()) {
      progress.line(disk.key() + ": unchanged");
      return;
    }
    long bytes = Math.min(disk.bytes(), (long) selected.cardinality() * BlockTransfer.BLOCK_BYTES);
    progress.line(
        "%s: comparing %s of %s"
            .formatted(disk.key(), ByteSize.text(bytes), ByteSize.text(disk.bytes())));
    try (BlockReader reader = views().read(disk, selected, connection())) {
      BlockTransfer.sender(
              reader, disk.bytes(), selected, CopyProgress.percent(disk.key(), progress))
          .run(connection());
    } catch (IOException failed) {
      throw new IOException(
          disk.key() + ": " + ErrorText.describe(views().explain(failed)), failed);
    }
  }

  private Answer commit() throws IOException, InterruptedException {
    if (!committing) {
      committing = true;
      release();
      try {
        connection()
            .run(
                _ -> {
                  messages().sendComplete();
                  messages().receiveComplete();
                },
                () -> true);
        return Answer.DONE;
      } catch (IOException failed) {
        if (!connection().isBroken()) {
          throw new Refused(ErrorText.message(failed), failed);
        }
      }
    }
    if (!peer.has(proposal.point())) {
      throw new IOException("the connection was lost before the recovery point was confirmed");
    }
    return Answer.DONE;
  }

  /** The target keeps what has arrived when the connection ends. */
  private Answer keep() throws IOException {
    release();
    return Answer.DONE;
  }

  private void release() throws IOException {
    try (GuestLocks.Held held = lock;
        Closeable turn = yielding;
        DiskViews open = views;
        owner) {
      lock = null;
      yielding = null;
      views = null;
    }
  }

  @Override
  public void close() throws IOException {
    try (Connection open = connection) {
      release();
    }
  }
}
