package org.quorate.lab.nemesis.timeline;

/** What the product must guarantee while one node has a fault. */
public enum Promise {
  ONE_WRITER("one writer"),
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
