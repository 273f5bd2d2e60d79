package org.quorate.cluster.drift;

import org.quorate.model.Message;

/**
 * One difference between what a node is configured to run and what it runs. It is published, so it
 * holds the names of settings, not their values.
 *
 * @param detail see the kinds
 */
public record Drift(Kind kind, Message detail) {
  /** With a detail that consists of names or a number. */
  public Drift(Kind kind, String detail) {
    this(kind, Message.verbatim(detail));
  }

  /** What differs. */
  public enum Kind {
    /** Corosync rejects the file in /etc/pve; the detail is the reason. */
    SHARED_INVALID,
    /** The file in /etc/pve does not exist. */
    SHARED_MISSING,
    /**
     * The file in /etc/pve has a lower config_version than the node's copy; the detail is the
     * copy's.
     */
    SHARED_OLDER,
    /** The node cannot start with its copy; the detail is the reason. */
    LOCAL_INVALID,
    /** The copy is not the file in /etc/pve. */
    LOCAL_DIFFERS,
    /** The running Corosync differs from the copy; the detail lists the keys. */
    NOT_LOADED,
    /** Corosync's test gave no verdict; the detail is the reason. */
    UNTESTED,
    /** Network changes are saved, but not applied. */
    NETWORK,
    /** Daemons run programs that have been replaced; the detail lists their units, with spaces. */
    DAEMONS
  }
}
