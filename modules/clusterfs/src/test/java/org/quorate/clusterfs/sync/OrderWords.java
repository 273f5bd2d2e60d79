package org.quorate.clusterfs.sync;

/** Formats a leader's ordering messages as plain text. */
public final class OrderWords {
  private OrderWords() {}

  public static String order(byte[] payload) {
    return "ORDER up to change " + ChangePosition.parse(payload).orElseThrow().position();
  }
}
