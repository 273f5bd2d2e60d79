package org.quorate.model.writes;

import java.io.File;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Asks the server of a file system for its size, which no client answers from a cache. */
final class FileServers {
  /** The last query of each file system, so that one which hangs is not repeated. */
  private static final Map<String, Query> QUERIES = new ConcurrentHashMap<>();

  private record Query(Thread thread, long beganNanos) {}

  private FileServers() {}

  /** An error is a response too. */
  static boolean responds(FileTarget file, Duration limit) throws InterruptedException {
    Query query =
        QUERIES.compute(
            file.number(), (_, last) -> last != null && last.thread.isAlive() ? last : query(file));
    return query.thread.join(limit.minusNanos(System.nanoTime() - query.beganNanos));
  }

  private static Query query(FileTarget file) {
    Runnable statfs =
        () -> {
          var unused = new File(file.path()).getTotalSpace();
        };
    return new Query(Thread.ofPlatform().daemon().name("statfs").start(statfs), System.nanoTime());
  }
}
