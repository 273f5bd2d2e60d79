package org.quorate.model;

/**
 * The kinds of object that a request can name, with the words that report a missing one.
 *
 * <p>A missing object is status 500 like any other failure, so clients of Proxmox VE recognize it
 * by its text. They compare the beginning, which differs by kind, or look for "does not exist",
 * some only at the end. Every text therefore begins with the words of its kind and ends with those.
 */
public enum ObjectKind {
  USER("no such user ('%s'): it"),
  TOKEN("no such token '%s': it"),
  GROUP("group '%s'"),
  ROLE("role '%s'"),
  REALM("realm '%s'"),
  FACTOR("two-factor authentication entry '%s'"),
  POOL("pool '%s'"),
  VM("VM %s"),
  CONTAINER("CT %s"),
  SNAPSHOT("snapshot '%s'"),
  STORAGE("storage '%s'"),
  /** A storage whose status is requested. */
  STORAGE_STATUS("No such storage '%s': it"),
  VOLUME("volume '%s'"),
  HA_RESOURCE("no such resource '%s': the guest is not under HA management, so the resource"),
  HA_RULE("no such ha rule '%s': it"),
  HA_GROUP("no such ha group '%s': it"),
  SITE("site '%s'"),
  START_ORDER("start order rule '%s'"),
  FENCE_DEVICE("fence device '%s'"),
  /** A backup job or a realm sync job. */
  JOB("No such job '%s': it"),
  REPLICATION_JOB("no such replication job '%s': it"),
  METRIC_SERVER("no such metric server '%s': it"),
  CPU_MODEL("no such custom CPU model '%s': it"),
  INTERFACE("interface does not exist: the stanza of '%s' in /etc/network/interfaces"),
  TASK("no such task '%s': it");

  private final String subject;

  ObjectKind(String subject) {
    this.subject = subject;
  }

  /** The text that reports that no object of this kind has the name. */
  public String absence(Object name) {
    return subject.replace("%s", Quoted.of(name.toString())) + " does not exist";
  }

  /** The refusal of a request that names a missing object of this kind. */
  public Refused missing(Object name) {
    return Refused.missing(absence(name));
  }
}
