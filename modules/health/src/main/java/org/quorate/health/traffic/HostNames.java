package org.quorate.health.traffic;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resolves names in the background, and keeps their addresses while that fails. Not thread-safe.
 */
final class HostNames {
  private static final Logger LOG = LoggerFactory.getLogger(HostNames.class);

  /** For all new names together. Nothing waits for a name that has been asked for before. */
  private static final Duration FIRST_WAIT = Duration.ofSeconds(1);

  private static final Duration VALID = Duration.ofSeconds(30);
  private static final Duration RETRY = Duration.ofSeconds(5);

  /** Each lookup occupies a thread in getaddrinfo(3). */
  private static final int PARALLEL_MAX = 32;

  /** Enough for a file server that answers with another of its addresses each time. */
  private static final int EARLIER_MAX = 32;

  private static final Pattern NAME = Pattern.compile("(?=.*[A-Za-z])\\w[\\w.-]{0,253}");

  /**
   * The addresses of a name.
   *
   * @param earlier newest first; a mount or session keeps the address with which it began
   */
  record Known(List<String> current, List<String> earlier) {
    static final Known NONE = new Known(List.of(), List.of());

    Known {
      current = List.copyOf(current);
      earlier = List.copyOf(earlier);
    }

    List<String> all() {
      return Stream.concat(current.stream(), earlier.stream()).toList();
    }

    Known replacedBy(List<String> found) {
      return new Known(
          found.stream().sorted().toList(),
          all().stream().filter(old -> !found.contains(old)).limit(EARLIER_MAX).toList());
    }
  }

  private record Lookup(CompletableFuture<List<String>> answer, long beganNs) {}

  private final Function<String, List<String>> resolver;
  private final LongSupplier nanoTime;
  private final ThreadPoolExecutor threads =
      new ThreadPoolExecutor(
          PARALLEL_MAX,
          PARALLEL_MAX,
          1,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(),
          Thread.ofPlatform().daemon().name("firewall-dns").factory());

  /** The latest of each name that is in use. */
  private final Map<String, Lookup> lookups = new HashMap<>();

  /** The names whose failure has been logged, until they resolve again. */
  private final Set<String> failing = new HashSet<>();

  HostNames(Function<String, List<String>> resolver, LongSupplier nanoTime) {
    this.resolver = resolver;
    this.nanoTime = nanoTime;
    threads.allowCoreThreadTimeOut(true);
  }

  /** What is known now about those of the hosts that are names. */
  Map<String, Known> resolve(Set<String> hosts, Map<String, Known> before) {
    lookups.keySet().retainAll(hosts);
    failing.retainAll(hosts);
    List<CompletableFuture<?>> first = new ArrayList<>();
    for (String host : hosts) {
      if (!lookups.containsKey(host) && NAME.matcher(host).matches()) {
        first.add(lookups.computeIfAbsent(host, this::start).answer());
      }
    }
    CompletableFuture.allOf(first.toArray(CompletableFuture<?>[]::new))
        .completeOnTimeout(null, FIRST_WAIT.toMillis(), TimeUnit.MILLISECONDS)
        .join();
    Map<String, Known> known = new TreeMap<>();
    Map.copyOf(lookups)
        .forEach((name, lookup) ->
            known.put(name, collect(name, lookup, before.getOrDefault(name, Known.NONE))));
    return known;
  }

  private Known collect(String name, Lookup lookup, Known before) {
    if (!lookup.answer().isDone()) {
      return before;
    }
    List<String> found = lookup.answer().join();
    if (nanoTime.getAsLong() - lookup.beganNs() >= (found.isEmpty() ? RETRY : VALID).toNanos()) {
      lookups.put(name, start(name));
    }
    if (!found.isEmpty()) {
      failing.remove(name);
      return before.replacedBy(found);
    }
    if (failing.add(name)) {
      LOG.warn(
          "cannot resolve '{}': the firewall's exception for it covers only its last addresses {}",
          name,
          before.all());
    }
    return before;
  }

  private Lookup start(String name) {
    return new Lookup(
        CompletableFuture.supplyAsync(() -> resolver.apply(name), threads)
            .exceptionally(_ -> List.of()),
        nanoTime.getAsLong());
  }
}
