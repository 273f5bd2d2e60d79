package org.quorate.offsite.store;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.quorate.blocks.ImageWriters;
import org.quorate.blocks.stream.ImageBlocks;
import org.quorate.guest.files.ReplicaCatalogs;
import org.quorate.migration.nodes.ClusterPeers;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.io.ErrorText;
import org.quorate.offsite.store.history.Blocks;
import org.quorate.offsite.store.history.DamagedHistory;
import org.quorate.offsite.store.history.DiskLog;
import org.quorate.offsite.store.history.Head;
import org.quorate.offsite.store.history.ReplicaHistory;
import org.quorate.offsite.store.history.Segment;
import org.quorate.offsite.store.history.StoredPoint;
import org.quorate.storage.DirectoryLayout;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.DiskSize;
import org.quorate.storage.VolumeId;
import org.quorate.storage.VolumeName;
import org.quorate.storage.image.Image;
import org.quorate.storage.node.Storages;
import org.quorate.tree.remote.RemoteName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes recovery points into a replica's volumes. The manifest says before each write which blocks
 * may change, so an update can be repeated after a crash. A volume that is lost or in doubt is
 * created again from the history. Call it with the replica's lock held.
 */
record Heads(KeptReplica replica, ReplicaHistory history) {
  private static final Logger log = LoggerFactory.getLogger(Heads.class);

  /** The writes after which this node checks that it still keeps the replica. */
  private static final int GUARD_WRITES = 256;

  /** Between two queries of the free space during an update; Ceph answers slowly. */
  private static final Duration SPACE_INTERVAL = Duration.ofSeconds(2);

  private ReplicaNode node() {
    return replica.context.node();
  }

  private Storages storages() {
    return node().storages();
  }

  /** Whether all volumes exist and have exactly that point. */
  boolean have(StoredPoint point) throws IOException {
    for (StoredPoint.Disk disk : point.disks()) {
      if (!has(point, disk)) {
        return false;
      }
    }
    return history.manifest().logs().stream()
        .allMatch(disk -> disk.head() == null || point.disk(disk).isPresent());
  }

  boolean has(StoredPoint point, StoredPoint.Disk disk) throws IOException {
    Head head = history.manifest().log(disk.log()).head();
    return head != null && head.isAt(point.sequence(), disk.bytes()) && isUsable(head, disk);
  }

  /** Whether an old disk is where the point has it. One in a foreign format counts as raw. */
  static boolean fits(VolumeId old, StoredPoint.Disk disk) {
    return old.storage().value().equals(disk.storage())
        && (DirectoryLayout.format(old) == DiskFormat.QCOW2) == (disk.format() == DiskFormat.QCOW2);
  }

  private boolean isUsable(Head head, StoredPoint.Disk disk) throws IOException {
    return head.node().equals(node().name().value())
        && head.bytes() > 0
        && head.bytes() <= disk.bytes()
        && (head.borrowed()
            ? !history.manifest().awaitsReturn()
                && fits(head.id(), disk)
                && OldDisks.areUnchanged(replica, history)
            : head.id().storage().value().equals(disk.storage())
                && DirectoryLayout.format(head.id()) == disk.format())
        && storages().find(head.id()).isPresent();
  }

  /**
   * Gives each disk of the point a volume with its content, durably. The guest's lock must be held
   * too, because they may be its old disks.
   *
   * @param keepReserve whether it refuses to use a storage's reserve
   */
  void update(StoredPoint point, boolean keepReserve, Progress progress)
      throws IOException, InterruptedException {
    Set<String> usable = new HashSet<>();
    for (StoredPoint.Disk disk : point.disks()) {
      Head head = history.manifest().log(disk.log()).head();
      if (head != null && isUsable(head, disk)) {
        usable.add(disk.log());
      }
    }
    history.update(history.manifest().releasing(disk -> !usable.contains(disk.id())));
    freeObsolete();
    try {
      for (StoredPoint.Disk disk : point.disks()) {
        Head head = history.manifest().log(disk.log()).head();
        if (head == null) {
          create(point, disk, keepReserve, progress);
        } else if (!head.isAt(point.sequence(), disk.bytes())) {
          change(point, disk, head, keepReserve, progress);
        }
      }
    } catch (DamagedHistory damage) {
      replica.record(history, damage);
      throw damage;
    }
  }

  private void create(
      StoredPoint point, StoredPoint.Disk disk, boolean keepReserve, Progress progress)
      throws IOException, InterruptedException {
    StorageId storage = new StorageId(disk.storage());
    if (keepReserve) {
      requireRoom(storage, neededBytes(point, disk));
    }
    String name = "vm-" + replica.vmid + "-" + VolumeName.REMOTE_REPLICA + ReplicaCatalogs.random();
    VolumeId volume = storages().idOf(storage, replica.vmid, name, disk.format());
    long sequence = point.sequence();
    Head head = new Head(volume.toString(), node().name().value(), false, 0, sequence, sequence);
    commit(disk, head);
    progress.line(disk.key() + ": writing the recovery point into a new volume");
    var made = node().create(replica.index().type(), volume, disk.bytes());
    List<Segment> segments = history.manifest().log(disk.log()).between(0, sequence);
    fill(node(), history.blocks(), segments, disk.bytes(), volume, guard(storage, keepReserve));
    commit(disk, head.at(disk.bytes(), sequence, sequence));
  }

  /** The space that a new volume with the disk's content takes, at most. */
  long neededBytes(StoredPoint point, StoredPoint.Disk disk) throws IOException {
    StorageId storage = new StorageId(disk.storage());
    if (!isThin(storage) || !storages().allocatesZeroed(storage)) {
      return disk.bytes();
    }
    return Math.min(
        disk.bytes(), history.manifest().log(disk.log()).storedBytes(0, point.sequence()));
  }

  private boolean isThin(StorageId storage) throws IOException {
    return storages().definition(storage).isThin();
  }

  /** On a thin storage, any write may take space, and so may the guests that run there. */
  private ReplicaHistory.Guard guard(StorageId storage, boolean keepReserve) throws IOException {
    if (!keepReserve || !isThin(storage)) {
      return history.guard();
    }
    return new ReplicaHistory.Guard() {
      /** When the storage is asked next. */
      private long dueNanos = System.nanoTime();

      @Override
      public void check() throws IOException {
        history.guard().check();
        if (System.nanoTime() - dueNanos >= 0) {
          requireRoom(storage, 0);
          dueNanos = System.nanoTime() + SPACE_INTERVAL.toNanos();
        }
      }
    };
  }

  /** A volume that is not thin takes its space when it grows, and none when it is written. */
  private void requireRoomToChange(VolumeId volume, long bytes) throws IOException {
    if (isThin(volume.storage())) {
      requireRoom(volume.storage(), 0);
      return;
    }
    long growth = bytes - storages().find(volume).map(one -> one.size().bytes()).orElse(0L);
    if (growth > 0) {
      requireRoom(volume.storage(), growth);
    }
  }

  /** Writes the content of these segments into a new volume, durably. */
  static void fill(
      ReplicaNode node,
      Blocks blocks,
      List<Segment> segments,
      long bytes,
      VolumeId volume,
      ReplicaHistory.Guard guard)
      throws IOException, InterruptedException {
    boolean zeroed = node.storages().allocatesZeroed(volume.storage());
    write(
        node,
        volume,
        guard,
        image -> {
          BitSet zeros = blocks.writeData(segments, bytes, Blocks.all(bytes), image);
          if (!zeroed) {
            Blocks.writeZeros(zeros, bytes, image);
            clearBeyond(node, volume, bytes, image);
          }
        });
  }

  private void change(
      StoredPoint point, StoredPoint.Disk disk, Head head, boolean keepReserve, Progress progress)
      throws IOException, InterruptedException {
    DiskLog versions = history.manifest().log(disk.log());
    Blocks blocks = history.blocks();
    long target = point.sequence();
    Head changing =
        head.at(head.bytes(), Math.min(head.from(), target), Math.max(head.to(), target));
    BitSet touched = blocks.touched(versions.between(changing.from(), changing.to()));
    boolean zeroed = storages().allocatesZeroed(head.id().storage());
    boolean grows = head.bytes() < disk.bytes();
    if (!touched.isEmpty() || grows) {
      if (keepReserve) {
        requireRoomToChange(head.id(), disk.bytes());
      }
      if (grows) {
        grow(disk, changing, versions.between(0, target), touched);
      }
      commit(disk, changing.at(disk.bytes(), changing.from(), changing.to()));
      progress.line(disk.key() + ": writing " + touched.cardinality() + " blocks that differ");
      write(
          node(),
          head.id(),
          guard(head.id().storage(), keepReserve),
          image -> {
            BitSet zeros =
                blocks.writeData(versions.between(0, target), disk.bytes(), touched, image);
            if (zeroed && !zeros.isEmpty()) {
              // Zeros are written as data: a guest's fstrim or resize must not fill a thin volume.
              zeros.and(
                  head.from() == head.to()
                      ? blocks.allocated(versions.between(0, head.from()))
                      : touched);
            }
            Blocks.writeZeros(zeros, disk.bytes(), image);
          });
    }
    commit(disk, head.at(disk.bytes(), target, target));
  }

  /**
   * Enlarges a volume, and writes the added blocks that its update will not. Meanwhile it counts as
   * invalid: it may be too large for earlier points, and cannot shrink.
   */
  private void grow(StoredPoint.Disk disk, Head head, List<Segment> content, BitSet touched)
      throws IOException, InterruptedException {
    commit(disk, head.at(0, head.from(), head.to()));
    var grown = storages().grow(head.id(), new DiskSize(disk.bytes()), false);
    BitSet added = new BitSet();
    added.set((int) (head.bytes() / ImageBlocks.BLOCK_BYTES), ImageBlocks.count(disk.bytes()));
    added.andNot(touched);
    boolean zeroed = storages().allocatesZeroed(head.id().storage());
    write(
        node(),
        head.id(),
        history.guard(),
        image -> {
          BitSet zeros = history.blocks().writeData(content, disk.bytes(), added, image);
          if (!zeroed) {
            Blocks.writeZeros(zeros, disk.bytes(), image);
            clearBeyond(node(), head.id(), disk.bytes(), image);
          }
        });
  }

  /** What LVM adds by rounding a size up has its former owner's data, and the guest sees it. */
  private static void clearBeyond(
      ReplicaNode node, VolumeId volume, long bytes, ImageWriters.Writer image) throws IOException {
    long end = node.storages().find(volume).map(found -> found.size().bytes()).orElse(bytes);
    for (long at = bytes; at < end; at += ImageBlocks.BLOCK_BYTES) {
      image.writeZeros(at, (int) Math.min(ImageBlocks.BLOCK_BYTES, end - at));
    }
  }

  private interface Content {
    void writeTo(ImageWriters.Writer image) throws IOException;
  }

  private static void write(
      ReplicaNode node, VolumeId volume, ReplicaHistory.Guard guard, Content content)
      throws IOException, InterruptedException {
    Image image = node.storages().open(volume);
    try (Closeable active = () -> node.storages().deactivate(volume);
        ImageWriters images = new ImageWriters(node.settings().run())) {
      ImageWriters.Writer writer = images.open(image);
      content.writeTo(
          new ImageWriters.Writer() {
            private int writes;

            @Override
            public void write(long offset, ByteBuffer data) throws IOException {
              count();
              writer.write(offset, data);
            }

            @Override
            public void writeZeros(long offset, int length) throws IOException {
              count();
              writer.writeZeros(offset, length);
            }

            private void count() throws IOException {
              if (++writes % GUARD_WRITES == 0) {
                guard.check();
              }
            }
          });
      images.confirm();
    }
  }

  void requireRoom(StorageId storage, long bytes) throws IOException {
    Optional<Message> why =
        replica.context.lackOfRoom(new RemoteName(replica.index().remote()), storage, bytes);
    if (why.isPresent()) {
      throw new Refused(why.get());
    }
  }

  private void commit(StoredPoint.Disk disk, Head head) throws IOException {
    history.commit(history.manifest().with(history.manifest().log(disk.log()).withHead(head)));
  }

  /**
   * Frees the volumes that are no longer heads. One that another node wrote waits until that node
   * is back, because it may still be writing.
   */
  void freeObsolete() throws IOException {
    List<Head> left = new ArrayList<>();
    for (Head head : history.manifest().obsolete()) {
      if (!free(head)) {
        left.add(head);
      }
    }
    history.update(history.manifest().withObsolete(left));
  }

  private boolean free(Head head) throws IOException {
    NodeName writer = new NodeName(head.node());
    ClusterPeers cluster = node().cluster();
    boolean reachable =
        writer.equals(node().name())
            || cluster.isRemoved(writer) // or renamed
            || (replica.context.isShared(head.id().storage(), node().name())
                && cluster.online().contains(writer));
    if (!reachable) {
      return false;
    }
    history.guard().check();
    try {
      storages().free(head.id());
      return true;
    } catch (IOException | InvalidInput failed) {
      log.warn(
          "replica {}: cannot free '{}': {}", replica.vmid, head.id(), ErrorText.describe(failed));
      return false;
    }
  }
}
