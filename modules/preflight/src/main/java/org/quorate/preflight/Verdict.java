package org.quorate.preflight;

/** The result for one object, from the best to the worst. */
public enum Verdict {
  WORKS("works"),
  /** It works after a change of its configuration. */
  NEEDS_CHANGE("needs-change"),
  /** It depends on a feature that Quorate does not have. */
  MUST_STAY("must-stay"),
  /** A file that decides about it cannot be read. */
  UNREADABLE("unreadable");

  private final String word;

  Verdict(String word) {
    this.word = word;
  }

  /** Its stable name, for scripts. */
  public String word() {
    return word;
  }
}
