package org.quorate.ha.placement;

import org.quorate.model.InvalidInput;
import org.quorate.model.Quoted;

/** What is done with a service that runs on a node from which a storage of its disks is away. */
public enum StoragePolicy {
  /** It stays, and the cluster's log says so. */
  TELL("tell"),
  /** It stays until the storage is back. */
  WAIT("wait"),
  /** It is stopped and, when that is proven, started on a node that has the storage. */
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
   * Reads the property.
   *
   * @throws InvalidInput for another word
   */
  public static StoragePolicy parse(String text) {
    for (StoragePolicy policy : values()) {
      if (policy.text.equals(text)) {
        return policy;
      }
    }
    throw new InvalidInput(
        "'"
            + Quoted.of(text)
            + "' is not a valid value for "
            + KEY
            + ": use tell, wait or relocate");
  }
}
