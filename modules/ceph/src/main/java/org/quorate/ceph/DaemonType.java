package org.quorate.ceph;

import java.util.List;

/** The types of Ceph daemons. */
public enum DaemonType {
  MONITOR("mon", "monitor"),
  MANAGER("mgr", "manager"),
  METADATA("mds", "metadata server"),
  OSD("osd", "OSD");

  private final String word;
  private final String title;

  DaemonType(String word, String title) {
    this.word = word;
    this.title = title;
  }

  /** Ceph's short name, also used for the unit and the directory. */
  public String word() {
    return word;
  }

  /** The display name. */
  String title() {
    return title;
  }

  /** The capabilities of a daemon with its own key, as arguments of {@code ceph auth}. */
  List<String> capabilities() {
    return switch (this) {
      case MANAGER -> List.of("mon", "allow profile mgr", "osd", "allow *", "mds", "allow *");
      case METADATA -> List.of("mon", "allow profile mds", "osd", "allow rwx", "mds", "allow *");
      case MONITOR, OSD -> List.of(); // these get their keys in other ways
    };
  }
}
