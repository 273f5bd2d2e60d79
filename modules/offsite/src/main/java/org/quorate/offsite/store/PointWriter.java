package org.quorate.offsite.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.ByteSize;
import org.quorate.model.Message;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.offsite.store.history.Appender;
import org.quorate.offsite.store.history.DamagedHistory;
import org.quorate.offsite.store.history.ReplicaHistory;
import org.quorate.offsite.store.history.ReplicaManifest;
import org.quorate.offsite.store.history.StoredPoint;
import org.quorate.tree.remote.GuestDefinition;
import org.quorate.tree.remote.RemoteName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One sync into a replica's history. After a failure, all its methods fail. */
final class PointWriter implements ReplicaIntake.IncomingPoint, KeptReplica.Writer {
  private static final Logger log = LoggerFactory.getLogger(PointWriter.class);

  /** The free space is checked each time that this much has arrived. */
  private static final long CHECK_BYTES = 16L << 20;

  /** What a block costs besides its data. */
  private static final int INDEX_BYTES = 48;

  private final KeptReplica replica;
  private final ReplicaHistory history;
  private final RemoteName from;
  private final ReplicaIntake.NewPoint point;
  private final GuestDefinition guest;
  private final KeptReplica.Outlook outlook;
  private final Instant taken;
  private final long maxBytes;
  private final Runnable afterwards;
  private final Appender appender;

  /** The size of the history, including what is not yet sealed. */
  private long bytes;

  /** The size at which the free space is checked next. */
  private long nextCheck;

  /** Cleared when it ends, for whatever reason. */
  private volatile boolean open = true;

  /**
   * Call it with the replica's lock held.
   *
   * @param afterwards runs when the point is complete
   */
  PointWriter(
      KeptReplica replica,
      ReplicaHistory history,
      ReplicaIntake.NewPoint point,
      GuestDefinition guest,
      KeptReplica.Outlook outlook,
      List<StoredPoint.Disk> disks,
      Instant taken,
      Runnable afterwards)
      throws IOException {
    this.replica = replica;
    this.history = history;
    this.point = point;
    this.guest = guest;
    this.outlook = outlook;
    this.taken = taken;
    this.afterwards = afterwards;
    from = new RemoteName(replica.index().remote());
    maxBytes = replica.context.policy(from).maxBytes();
    appender = new Appender(history, point.id(), disks);
    bytes = history.manifest().bytes();
  }

  private interface Step<T> {
    T run() throws IOException;
  }

  private interface Change {
    void run() throws IOException;
  }

  private <T> T step(Step<T> step) throws IOException {
    try (KeptReplica.Held held = replica.lockUninterruptibly()) {
      if (!open) {
        throw new ExplainedIOException(
            Message.of(
                "remote-replica.sync-ended",
                "the sync of the replica {vmid} was ended by an error, another sync or an administrator",
                replica.vmid));
      }
      try {
        return step.run();
      } catch (IOException | RuntimeException failed) {
        release();
        if (failed instanceof DamagedHistory damage) {
          replica.record(history, damage);
        }
        throw failed;
      }
    }
  }

  private void change(Change change) throws IOException {
    var unused =
        step(() -> {
          change.run();
          return true;
        });
  }

  @Override
  public ReplicaIntake.IncomingDisk disk(String key) {
    Appender.Disk disk = appender.disk(key);
    return new ReplicaIntake.IncomingDisk() {
      @Override
      public Optional<String> base() {
        return disk.base();
      }

      @Override
      public BitSet delivered() {
        return disk.delivered();
      }

      @Override
      public Optional<String> resumed() {
        return disk.resumed();
      }

      @Override
      public byte[] digests(int firstBlock, int count) throws IOException {
        return step(() -> disk.digests(firstBlock, count));
      }

      @Override
      public void write(int block, ByteBuffer data) throws IOException {
        change(() -> {
          admit(data.remaining() + INDEX_BYTES);
          disk.write(block, data);
        });
      }

      @Override
      public void zero(int firstBlock, int count) throws IOException {
        change(() -> {
          admit(INDEX_BYTES);
          disk.zero(firstBlock, count);
        });
      }
    };
  }

  /** A limit refuses the sync, and never removes a point. */
  private void admit(long more) throws IOException {
    bytes += more;
    Optional<Message> limit = Optional.empty();
    if (bytes > maxBytes) {
      limit = Optional.of(tooLarge(replica.vmid, from, maxBytes));
    } else if (bytes >= nextCheck) {
      nextCheck = bytes + CHECK_BYTES;
      limit = replica.context.lackOfRoom(from, replica.index().storage(), CHECK_BYTES);
    }
    if (limit.isPresent()) {
      history.update(appender.seal());
      throw replica.refuse(history, limit.get());
    }
  }

  static Message tooLarge(VmId vmid, RemoteName from, long maxBytes) {
    return Message.of(
        "remote-replica.too-large",
        "the replica {vmid} would exceed its limit of {size}: on the receiving cluster, raise 'replica-max-size' of remote '{remote}', or remove recovery points",
        vmid,
        ByteSize.message(maxBytes),
        from);
  }

  @Override
  public void keep() throws IOException {
    change(() -> history.update(appender.seal()));
  }

  @Override
  public void complete() throws IOException {
    change(() -> {
      var claim = Intake.requireStandby(replica.context, from, replica.index().guest());
      Uninterruptible.run(() -> new OldDisks(replica, history, claim).giveUp());
      ReplicaManifest sealed = appender.seal();
      List<StoredPoint> points = new ArrayList<>(sealed.points());
      points.add(
          new StoredPoint(
              point.id(),
              sealed.sequence(),
              taken.toEpochMilli(),
              replica.context.clock().millis(),
              point.last(),
              point.sourceId().value(),
              ReplicaConfig.of(guest).name(),
              history.store(guest),
              appender.disks(),
              point.guest().sender().missedWrite(),
              null));
      history.commit(sealed.withPoints(points).withoutIncoming().withActivation(null));
      replica.full = null;
      replica.outlook = outlook;
      replica.keepOnly(history, replica.retainedOrAll(history));
      release();
    });
    afterwards.run();
  }

  @Override
  public void end() {
    try {
      if (open) {
        Uninterruptible.run(() -> history.update(appender.seal()));
      }
    } catch (IOException failed) {
      log.warn(
          "replica {}: the next sync repeats the last blocks: {}",
          replica.vmid,
          ErrorText.describe(failed));
    } finally {
      release();
    }
  }

  private void release() {
    if (open) {
      open = false;
      replica.writer = null;
      try {
        appender.close();
      } catch (IOException failed) {
        log.debug("replica {}: {}", replica.vmid, ErrorText.describe(failed));
      }
    }
  }

  @Override
  public void close() {
    if (open) {
      try (KeptReplica.Held held = replica.lockUninterruptibly()) {
        end();
      }
    }
  }
}
