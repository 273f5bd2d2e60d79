package org.quorate.guest.replication;

import java.util.Optional;

/**
 * What a node has of a guest's disks that another node copies to it. What arrives lies beside the
 * replica until all of it is there; then it is written into the replica, which can begin anew as
 * often as it is broken off. So whoever needs the disks finds one whole moment.
 *
 * <pre>
 * | arriving | input    | arriving | replica
 * | NOTHING  | OPEN     | WRITING  | as it was
 * | RESTING  | OPEN     | WRITING  | as it was
 * | WRITING  | OPEN     | WRITING  | as it was
 * | WRITING  | KEEP     | RESTING  | as it was
 * | WRITING  | COMPLETE | COMPLETE | as it was
 * | COMPLETE | APPLIED  | NOTHING  | what arrived
 * | WRITING  | RESTART  | NOTHING  | as it was
 * | RESTING  | DROP     | NOTHING  | as it was
 * | WRITING  | DROP     | NOTHING  | as it was
 * </pre>
 *
 * @param whole the moment that the replica shows; empty before the first one is there
 * @param arriving the moment that is being copied here
 */
public record Replica(Optional<SyncPoint> whole, Optional<SyncPoint> arriving, Phase phase) {
  public static final Replica NONE = new Replica(Optional.empty(), Optional.empty(), Phase.NOTHING);

  /** How far it is with what arrives. */
  public enum Phase {
    NOTHING,
    /** The source writes to it; after a crash nobody knows what of that is on the disk. */
    WRITING,
    /** The source broke off, what came is on the disk: it may go on from there. */
    RESTING,
    /** It is all there and on the disk: it is being written into the replica. */
    COMPLETE
  }

  /** What happens to it. */
  public enum Input {
    OPEN,
    KEEP,
    COMPLETE,
    APPLIED,
    /** The daemon that looked after it is a new one. */
    RESTART,
    DROP
  }

  /**
   * @param point of OPEN; the others are about what arrives
   * @throws IllegalStateException for an input that cannot come
   */
  public Replica step(Input input, Optional<SyncPoint> point) {
    return switch (input) {
      case OPEN -> {
        require(input, phase != Phase.COMPLETE && point.isPresent());
        yield new Replica(whole, point, Phase.WRITING);
      }
      case KEEP -> {
        require(input, phase == Phase.WRITING);
        yield new Replica(whole, arriving, Phase.RESTING);
      }
      case COMPLETE -> {
        require(input, phase == Phase.WRITING);
        yield new Replica(whole, arriving, Phase.COMPLETE);
      }
      case APPLIED -> {
        require(input, phase == Phase.COMPLETE);
        yield new Replica(arriving, Optional.empty(), Phase.NOTHING);
      }
      case RESTART -> phase == Phase.WRITING ? without() : this;
      case DROP -> {
        require(input, phase != Phase.COMPLETE);
        yield without();
      }
    };
  }

  private Replica without() {
    return new Replica(whole, Optional.empty(), Phase.NOTHING);
  }

  private void require(Input input, boolean possible) {
    if (!possible) {
      throw new IllegalStateException(phase + " " + input);
    }
  }

  /** With its points as {@link SyncPoint#forDisk} names them. */
  public Replica forDisk(String identity) {
    return new Replica(
        whole.map(point -> point.forDisk(identity)),
        arriving.map(point -> point.forDisk(identity)),
        phase);
  }

  /** Whether this moment will be the replica's, whatever happens. */
  public boolean has(SyncPoint point) {
    return whole.filter(point::equals).isPresent()
        || phase == Phase.COMPLETE && arriving.filter(point::equals).isPresent();
  }
}
