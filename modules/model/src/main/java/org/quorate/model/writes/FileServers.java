package org.quorate.model.writes;

import java.io.File;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Asks the server of a file for the size of its file system, which no client answers from a cache,
 * and opens the file as its proof would.
 */
final class FileServers {
  /** The last query of each file system, so that one which hangs is not repeated. */
  private static final Map<String, Query> QUERIES = new ConcurrentHashMap<>();

  private record Query(Thread thread, long beganNanos, AtomicBoolean served) {}

  private FileServers() {}

  static boolean responds(FileTarget file, Duration limit) throws InterruptedException {
    Query query =
        QUERIES.compute(
            file.number(), (_, last) -> last != null && last.thread.isAlive() ? last : query(file));
    return query.thread.join(limit.minusNanos(System.nanoTime() - query.beganNanos))
        && query.served.get();
  }

  private static Query query(FileTarget file) {
    AtomicBoolean served = new AtomicBoolean();
    Runnable ask =
        () -> {
          var unused = new File(file.path()).getTotalSpace();
          served.set(!file.isRefused());
        };
    Thread thread = Thread.ofPlatform().daemon().name("statfs").start(ask);
    return new Query(thread, System.nanoTime(), served);
  }
}
