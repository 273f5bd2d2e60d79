package org.quorate.api.storagemodel;

import java.util.Locale;

/** The storages of every test cluster. */
enum Storage {
  /** Of the type under test; local unless that is RBD. */
  TANK("images"),
  /** A local directory. */
  POND("images"),
  /** A shared directory, which also holds the backups. */
  NAS("images,backup\n\tshared 1"),
  /** A directory that all nodes see, without {@code shared 1}. */
  BOTH("images"),
  /** A second name of {@link #POND}, not for disks. */
  ALIAS("backup"),
  /** A second name of {@link #NAS}, also for disks. */
  TWIN("images\n\tshared 1");

  private final String content;

  Storage(String content) {
    this.content = content;
  }

  static Storage of(String id) {
    return valueOf(id.toUpperCase(Locale.ROOT));
  }

  String section(Pool pool) {
    return pool.definition().formatted(this) + "\tcontent " + content + "\n\n";
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
