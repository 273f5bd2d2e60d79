package org.quorate.clusterfs.sync;

/** What a leader says of the order of changes, in plain text. */
public final class OrderWords {
  private OrderWords() {}

  public static String order(byte[] payload) {
    return "ORDER up to change " + ChangePosition.parse(payload).orElseThrow().position();
  }
}
