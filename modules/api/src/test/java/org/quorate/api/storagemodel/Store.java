package org.quorate.api.storagemodel;

import java.util.Locale;

/** The datastores of a test cluster that has some. All nodes see both. */
enum Store {
  /** Gets most backups, and all damage. */
  VAULT,
  /** The target of syncs, and a second destination of backups. */
  OFFSITE;

  /** A backup, such as {@code vm/100/2026-12-19T18:00:00Z}, in one datastore. */
  record Backup(Store store, String name) implements Comparable<Backup> {
    boolean isOfContainer() {
      return name.startsWith("ct/");
    }

    /** The type and id of its guest. */
    String group() {
      return name.substring(0, name.lastIndexOf('/'));
    }

    Backup in(Store other) {
      return new Backup(other, name);
    }

    @Override
    public int compareTo(Backup other) {
      return toString().compareTo(other.toString());
    }

    /** The volume id. */
    @Override
    public String toString() {
      return store + ":backup/" + name;
    }
  }

  /** Its REST path on a node. */
  String path(String node) {
    return "/nodes/" + node + "/storage/" + this;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
