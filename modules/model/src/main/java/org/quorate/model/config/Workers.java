package org.quorate.model.config;

/**
 * How many guests a node works on at once.
 *
 * @param starts the limit for starts
 * @param migrations the limit for migrations, which also count among the others
 * @param others the limit for stops and all other operations
 */
public record Workers(int starts, int migrations, int others) {
  /** The default of {@code max_workers} in datacenter.cfg(5). */
  public static final int DEFAULT = 4;

  /** More guests that boot at once would wait for their storage, however large the host is. */
  private static final int STARTS_MAX = 32;

  /** One guest is sent while the next is prepared. */
  private static final int MIGRATIONS_MIN = 2;

  /** An explicit {@code max_workers}, which applies to all operations. */
  public static Workers of(int maxWorkers) {
    return new Workers(maxWorkers, maxWorkers, maxWorkers);
  }

  /** The limits without {@code max_workers}: a start or a migration keeps one CPU busy. */
  public static Workers forCpus(int cpus) {
    return new Workers(
        Math.clamp(cpus, DEFAULT, STARTS_MAX), Math.clamp(cpus, MIGRATIONS_MIN, DEFAULT), DEFAULT);
  }
}
