package org.quorate.ceph;

import java.util.List;

/** Ceph's daemons. */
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

  /** Ceph's own short name, also of its unit and of its directory. */
  public String word() {
    return word;
  }

  /** For people. */
  String title() {
    return title;
  }

  /** What one that logs in with a key of its own may do, as {@code ceph auth} takes it. */
  List<String> capabilities() {
    return switch (this) {
      case MANAGER -> List.of("mon", "allow profile mgr", "osd", "allow *", "mds", "allow *");
      case METADATA -> List.of("mon", "allow profile mds", "osd", "allow rwx", "mds", "allow *");
      case MONITOR, OSD -> List.of(); // they have theirs by other ways
    };
  }
}
