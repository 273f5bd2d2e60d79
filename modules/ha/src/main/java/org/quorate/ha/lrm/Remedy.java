package org.quorate.ha.lrm;

/** The action for a service whose guest is running but unhealthy. */
public enum Remedy {
  /** Stop and start it on this node; failures count like those of any start. */
  RESTART("restart"),

  /**
   * Stop it and report that it cannot start on this node; the master then relocates it, subject to
   * its rules and {@code max_relocate}.
   */
  RELOCATE("relocate");

  private final String text;

  Remedy(String text) {
    this.text = text;
  }

  public String text() {
    return text;
  }
}
