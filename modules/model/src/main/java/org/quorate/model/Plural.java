package org.quorate.model;

/** Counted nouns in logs and other text that is no {@link Message}. */
public final class Plural {
  private Plural() {}

  /** "1 backup" or "2 backups", for a noun whose plural ends in s. */
  public static String of(long number, String noun) {
    return number + " " + noun + (number == 1 ? "" : "s");
  }
}
