package org.quorate.clusterfs.epoch;

import java.util.List;

/** Formats epoch messages as plain text. */
public final class EpochWords {
  private EpochWords() {}

  /** A member's epoch history. */
  public static String past(byte[] payload) {
    EpochState past = EpochState.parse(payload).orElseThrow();
    List<Long> epochs = past.record().eras().stream().map(Era::number).toList();
    return "PAST epochs " + epochs + ", has promised " + past.record().promised();
  }

  /** The leader's message that opens an epoch. */
  public static String opening(byte[] payload) {
    Opening opening = Opening.parse(payload).orElseThrow();
    return "OPEN epoch " + opening.number();
  }

  /** What a member has on its disk. */
  public static String ack(byte[] message) {
    Ack ack = Ack.parse(message).orElseThrow();
    return ack.position() == Ack.NOTHING
        ? "on disk: the promise of epoch " + ack.promised()
        : "on disk: epoch " + ack.promised() + " up to change " + ack.position();
  }
}
