package org.quorate.clusterfs.epoch;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.quorate.clusterfs.wire.WireReader;
import org.quorate.clusterfs.wire.WireWriter;
import org.quorate.model.InvalidInput;

/**
 * The tree's epoch history, stored with the tree in the same transaction.
 *
 * @param promised the highest epoch number that this node has promised; it never again takes part
 *     in an epoch with that number or a lower one
 * @param fresh the tree was created by this program on this node and has never belonged to a
 *     cluster
 * @param eras the tree's epochs, ascending; empty if the tree was written without epochs: by
 *     pmxcfs, or in a cluster with it
 */
public record EpochRecord(long promised, boolean fresh, List<Era> eras) {
  /** Enough to find the common history of two nodes; older eras are dropped. */
  static final int ERAS_MAX = 64;

  /** For a database without a record, which another program wrote. */
  public static final EpochRecord UNKNOWN = new EpochRecord(0, false, List.of());

  /** For a newly created database. */
  public static final EpochRecord FRESH = new EpochRecord(0, true, List.of());

  private static final int FORMAT = 1;
  private static final int FIXED_BYTES = 1 + 8 + 1 + 1;

  /**
   * The order of 0.3.0: by the latest epoch opened by a majority, then by the latest of any kind.
   */
  static final Comparator<EpochRecord> BY_EPOCH =
      Comparator.comparingLong(EpochRecord::lastStrong).thenComparingLong(EpochRecord::last);

  public EpochRecord {
    eras = List.copyOf(eras);
  }

  /** Whether the tree can be ordered by epoch; a fresh tree sorts before all others. */
  boolean comparable() {
    return fresh || !eras.isEmpty();
  }

  /** Whether the node took part in one of the tree's epochs, which only Quorate does. */
  public boolean lists(int nodeid) {
    return eras.stream().anyMatch(era -> era.nodeids().contains(nodeid));
  }

  long last() {
    return eras.isEmpty() ? 0 : eras.getLast().number();
  }

  private long lastStrong() {
    return eras.stream().filter(Era::strong).mapToLong(Era::number).max().orElse(0);
  }

  EpochRecord promising(long number) {
    return new EpochRecord(number, fresh, eras);
  }

  /** The record after adopting the leader's tree, before entering its epoch. */
  EpochRecord adopting(EpochRecord leader) {
    return new EpochRecord(promised, leader.fresh, leader.eras);
  }

  /** After a change that belongs to no epoch. */
  EpochRecord withoutEpochs() {
    return new EpochRecord(promised, false, List.of());
  }

  /** The leader's history plus a new era. */
  EpochRecord entering(EpochRecord leader, Era era) {
    List<Era> all = new ArrayList<>(leader.eras);
    all.add(era);
    int from = Math.max(0, all.size() - ERAS_MAX);
    return new EpochRecord(Math.max(promised, era.number()), false, all.subList(from, all.size()));
  }

  /** The last version of an era in this tree's history; empty if the era is not in it. */
  private Optional<Long> end(Era era, long treeVersion) {
    for (int i = 0; i < eras.size(); i++) {
      if (eras.get(i).isSame(era)) {
        return Optional.of(i + 1 < eras.size() ? eras.get(i + 1).start() : treeVersion);
      }
    }
    return Optional.empty();
  }

  /**
   * Whether a tree with this history and version contains the change that produced version {@code
   * change} in an era; empty if that can no longer be determined.
   */
  Optional<Boolean> holds(long treeVersion, Era era, long change) {
    Optional<Long> end = end(era, treeVersion);
    if (end.isPresent()) {
      return Optional.of(change <= end.get());
    }
    boolean forgotten = eras.isEmpty() || eras.size() >= ERAS_MAX;
    return forgotten ? Optional.empty() : Optional.of(false);
  }

  /**
   * The last version that this tree and another one have in common; empty when they have no common
   * era.
   */
  public Optional<Long> common(long version, EpochRecord other, long otherVersion) {
    for (Era era : eras.reversed()) {
      Optional<Long> there = other.end(era, otherVersion);
      if (there.isPresent()) {
        return Optional.of(Math.min(end(era, version).orElse(version), there.get()));
      }
    }
    return Optional.empty();
  }

  public byte[] encode() {
    WireWriter out = new WireWriter(FIXED_BYTES + eras.stream().mapToInt(Era::bytes).sum());
    out.u8(FORMAT).u64(promised).u8(fresh ? 1 : 0).u8(eras.size());
    eras.forEach(era -> era.write(out));
    return out.done();
  }

  /**
   * @throws InvalidInput when it is no record of a known format
   */
  public static EpochRecord parse(byte[] bytes) {
    WireReader in = new WireReader(bytes, "an epoch record");
    EpochRecord record = read(in);
    in.end();
    return record;
  }

  static EpochRecord read(WireReader in) {
    int format = in.u8();
    if (format != FORMAT) {
      throw new InvalidInput("an epoch record has the unknown format " + format);
    }
    long promised = in.u64();
    boolean fresh = in.u8() != 0;
    int count = in.u8();
    if (count > ERAS_MAX) {
      throw new InvalidInput("an epoch record has an invalid number of entries (" + count + ")");
    }
    List<Era> eras = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      Era era = Era.read(in);
      boolean ascends = eras.isEmpty() || eras.getLast().number() < era.number();
      if (!ascends || era.number() > promised) {
        throw new InvalidInput("an epoch record has entries out of order");
      }
      eras.add(era);
    }
    return new EpochRecord(promised, fresh, eras);
  }
}
