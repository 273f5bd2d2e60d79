package org.quorate.offsite.sync;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.quorate.blocks.stream.BlockTransfer;
import org.quorate.blocks.stream.BlockWriter;
import org.quorate.blocks.stream.Connection;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.offsite.store.ReplicaIntake;
import org.quorate.tree.remote.GuestDefinition;
import org.quorate.tree.remote.GuestIdentity;
import org.quorate.tree.remote.GuestOwnership;
import org.quorate.tree.remote.Peer;

/** The target's end of one sync. */
final class IncomingSync {
  /**
   * How far an interrupted sync came. Without it, the next one would read and compare everything
   * that has arrived, and a long first sync might never end.
   *
   * @param stored the store's state afterwards; anything else that changes the replica changes it
   */
  record Interrupted(
      long generation,
      ReplicaIntake.Inventory stored,
      Map<ReplicaIntake.Disk, KnownBlocks> disks) {}

  private final RemoteSyncTarget.Cluster here;
  private final Peer peer;
  private final GuestIdentity guest;
  private final Connection connection;
  private final SyncMessages messages;

  /** What is known beyond the last complete point; updated as blocks arrive. */
  private final Map<ReplicaIntake.Disk, KnownBlocks> arrived = new HashMap<>();

  /** Reset when the sync begins to change the replica, and set when it has kept what arrived. */
  private Optional<Interrupted> interrupted;

  IncomingSync(
      RemoteSyncTarget.Cluster here,
      Peer peer,
      GuestIdentity guest,
      Connection connection,
      Optional<Interrupted> earlier) {
    this.here = here;
    this.peer = peer;
    this.guest = guest;
    this.connection = connection;
    this.messages = new SyncMessages(connection);
    this.interrupted = earlier;
  }

  /** For the next sync. */
  Optional<Interrupted> interrupted() {
    return interrupted;
  }

  void run() throws IOException, InterruptedException {
    SyncProposal proposal = messages.receiveProposal();
    long proposed = System.nanoTime();
    GuestDefinition admitted = admit(proposal);
    ReplicaIntake.Inventory before = here.intake().inventory(peer.name(), guest);
    interrupted
        .filter(last -> last.generation() == proposal.generation() && last.stored().equals(before))
        .ifPresent(last -> arrived.putAll(last.disks()));
    arrived.keySet().retainAll(proposal.disks());
    // The source takes the point only after the answer, so it is never older than this.
    var next =
        new ReplicaIntake.NewPoint(
            proposal.point(),
            Duration.ofNanos(System.nanoTime() - proposed),
            proposal.last(),
            proposal.guest().vmid(),
            admitted,
            proposal.disks());
    ReplicaIntake.IncomingPoint point =
        here.intake().begin(peer.name(), guest, next, messages.log());
    interrupted = Optional.empty();
    boolean kept = false;
    try (point) {
      try {
        receive(proposal, before, point);
      } catch (IOException failed) {
        kept = keep(point, failed);
        throw failed;
      }
      point.complete();
    } finally {
      if (kept) {
        interrupted =
            Optional.of(
                new Interrupted(
                    proposal.generation(), here.intake().inventory(peer.name(), guest), arrived));
      }
    }
    messages.sendComplete();
  }

  private static boolean keep(ReplicaIntake.IncomingPoint point, IOException failure) {
    try {
      point.keep();
      return true;
    } catch (IOException | Refused lost) {
      failure.addSuppressed(lost);
      return false;
    }
  }

  private GuestDefinition admit(SyncProposal proposal) throws IOException {
    Optional<GuestOwnership.Claim> claim = here.ownership().of(guest);
    VmId vmid = claim.map(GuestOwnership.Claim::vmid).orElse(proposal.targetId());
    if (claim.isEmpty()) {
      here.intake().requireFreeId(guest, vmid);
    }
    GuestDefinition admitted =
        here.admission()
            .admit(
                peer,
                proposal.guest(),
                vmid,
                here.node(),
                proposal.mappings(),
                here.intake().grantedBefore(guest, proposal.guest()).keySet());
    var expected = here.ownership().expect(guest, vmid, peer.name(), proposal.generation());
    return admitted;
  }

  private void receive(
      SyncProposal proposal, ReplicaIntake.Inventory before, ReplicaIntake.IncomingPoint point)
      throws IOException, InterruptedException {
    // The store may have read a returning guest's disks again, or given up a damaged disk.
    arrived
        .keySet()
        .removeIf(disk -> !point.disk(disk.key()).resumed().equals(before.interrupted()));
    messages.endLog();
    for (ReplicaIntake.Disk disk : proposal.disks()) {
      messages.sendKnown(
          Stream.concat(
                  ofLastPoint(disk, before, point.disk(disk.key())).stream(),
                  Stream.ofNullable(arrived.get(disk)))
              .toList());
    }
    Map<ReplicaIntake.Disk, BitSet> selections = new LinkedHashMap<>();
    for (ReplicaIntake.Disk disk : proposal.disks()) {
      BitSet selected = messages.receiveBlocks(disk.bytes());
      BitSet equal = BlockTransfer.allBlocks(disk.bytes());
      equal.andNot(selected);
      selections.put(disk, selected);
      arrived.put(disk, new KnownBlocks(proposal.point(), equal));
    }
    for (Map.Entry<ReplicaIntake.Disk, BitSet> disk : selections.entrySet()) {
      if (!disk.getValue().isEmpty()) {
        receive(disk.getKey(), disk.getValue(), point.disk(disk.getKey().key()));
      }
    }
    messages.receiveComplete();
  }

  private void receive(ReplicaIntake.Disk disk, BitSet selected, ReplicaIntake.IncomingDisk into)
      throws IOException, InterruptedException {
    AtomicInteger reached = new AtomicInteger();
    try {
      BlockTransfer.receiver(into::digests, new Writer(into), disk.bytes(), selected, reached::set)
          .run(connection);
    } finally {
      Objects.requireNonNull(arrived.get(disk)).blocks().set(0, reached.get());
    }
  }

  /** What a disk has gained by a resize need not be zeros at the source. */
  private static Optional<KnownBlocks> ofLastPoint(
      ReplicaIntake.Disk disk, ReplicaIntake.Inventory before, ReplicaIntake.IncomingDisk stored) {
    if (stored.base().isEmpty() || !stored.base().equals(before.point())) {
      return Optional.empty();
    }
    return before.disks().stream()
        .filter(old -> old.identity().equals(disk.identity()) && old.bytes() <= disk.bytes())
        .findFirst()
        .map(old -> {
          long partial = old.bytes() == disk.bytes() ? 0 : old.bytes() % BlockTransfer.BLOCK_BYTES;
          BitSet blocks = BlockTransfer.allBlocks(old.bytes() - partial);
          blocks.andNot(stored.delivered());
          return new KnownBlocks(stored.base().orElseThrow(), blocks);
        });
  }

  /** The point makes its blocks durable, not each disk. */
  private record Writer(ReplicaIntake.IncomingDisk disk) implements BlockWriter {
    @Override
    public void write(long offset, ByteBuffer data) throws IOException {
      disk.write(block(offset), data);
    }

    @Override
    public void writeZeros(long offset, int length) throws IOException {
      disk.zero(block(offset), Math.ceilDiv(length, BlockTransfer.BLOCK_BYTES));
    }

    private static int block(long offset) {
      return Math.toIntExact(offset / BlockTransfer.BLOCK_BYTES);
    }

    @Override
    public void confirm() {}

    @Override
    public void close() {}
  }
}
