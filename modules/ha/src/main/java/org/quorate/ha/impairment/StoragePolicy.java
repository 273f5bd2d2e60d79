package org.quorate.ha.impairment;

import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;

/** The action for a running service whose node cannot reach one of its storages. */
public enum StoragePolicy {
  /** The service stays, and the problem is written to the cluster log. */
  TELL("tell"),
  /** The service stays until the storage is reachable again. */
  WAIT("wait"),
  /**
   * The service is stopped and, once that is proven, started on a node that reaches the storage.
   */
  RELOCATE("relocate");

  /** Its property in {@code ha/resources.cfg}. */
  public static final String KEY = "impaired-storage";

  private final String text;

  StoragePolicy(String text) {
    this.text = text;
  }

  public String text() {
    return text;
  }

  /**
   * Parses the property.
   *
   * @throws InvalidInput for an unknown value
   */
  public static StoragePolicy parse(String text) {
    for (StoragePolicy policy : values()) {
      if (policy.text.equals(text)) {
        return policy;
      }
    }
    throw new InvalidInput(
        Message.of(
            "ha.invalid-storage-policy",
            "'{value}' is not a valid value for {key}: use tell, wait or relocate",
            Quoted.of(text),
            KEY));
  }
}
