package org.quorate.ceph;

import java.util.List;
import org.quorate.model.Message;

/** The types of Ceph daemons. */
public enum DaemonType {
  MONITOR("mon"),
  MANAGER("mgr"),
  METADATA("mds"),
  OSD("osd");

  private final String word;

  DaemonType(String word) {
    this.word = word;
  }

  /** Ceph's short name, also used for the unit and the directory. */
  public String word() {
    return word;
  }

  /** The display name. */
  Message title() {
    return title(1);
  }

  Message title(int count) {
    return switch (this) {
      case MONITOR -> Message.of("ceph.daemon.mon", "{count|monitor|monitors}", count);
      case MANAGER -> Message.of("ceph.daemon.mgr", "{count|manager|managers}", count);
      case METADATA ->
          Message.of("ceph.daemon.mds", "{count|metadata server|metadata servers}", count);
      case OSD -> Message.of("ceph.daemon.osd", "{count|OSD|OSDs}", count);
    };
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
