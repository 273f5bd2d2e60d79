package org.quorate.api.overview;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.clusterfs.client.ClusterEvent;

/**
 * {@code /cluster/quorate/changes}: answers when something changed, so that who shows the cluster
 * asks anew at once instead of often.
 */
public final class ChangeMethods implements MethodSet {
  /** Shorter than what browsers and proxies wait for an answer. */
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  /** Renewed all the time by those who hold them. */
  private static final String LOCKS = "priv/";

  private final Object lock = new Object();

  /** Counts the changes, from a number on that no earlier process of this node came to. */
  private long last;

  /**
   * @param first higher than at the start before
   */
  public ChangeMethods(long first) {
    last = first;
  }

  /** To be called with every event of the watch stream. */
  public void see(ClusterEvent event) {
    if (event instanceof ClusterEvent.Changed(String path, long version)
        && path.startsWith(LOCKS)) {
      return;
    }
    synchronized (lock) {
      last++;
      lock.notifyAll();
    }
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.GET,
            "/cluster/quorate/changes",
            "Waits, 20 seconds at most, until the cluster's configuration or membership changes.",
            Parameters.builder()
                .optional("after", Type.integer(0, Long.MAX_VALUE), "What the last answer said")
                .build(),
            Permission.anyUser(),
            this::await));
  }

  private Object await(Call call) throws InterruptedException {
    long known = call.optional("after").map(Long::parseLong).orElse(-1L);
    long until = System.nanoTime() + PATIENCE.toNanos();
    synchronized (lock) {
      long left = PATIENCE.toMillis();
      while (last == known && left > 0) {
        lock.wait(left);
        left = Duration.ofNanos(until - System.nanoTime()).toMillis();
      }
      return Map.of("after", last);
    }
  }
}
