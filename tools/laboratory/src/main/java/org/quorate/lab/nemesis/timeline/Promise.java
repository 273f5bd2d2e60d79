package org.quorate.lab.nemesis.timeline;

/** What the product must guarantee during a fault. */
public enum Promise {
  ONE_WRITER("one writer"),
  MEMORY("guests keep their memory"),
  RECOVERY("recovery without an operator"),
  CONTAINMENT("healthy nodes are unaffected");

  private final String text;

  Promise(String text) {
    this.text = text;
  }

  /** A violation of this promise. */
  public Violation violated(String what) {
    return new Violation(this, what);
  }

  @Override
  public String toString() {
    return text;
  }
}
