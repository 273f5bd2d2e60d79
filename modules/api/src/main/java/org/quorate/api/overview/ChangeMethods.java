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
import org.quorate.cluster.status.ChangeCounter;

/**
 * {@code /cluster/quorate/changes}: a long poll that returns when something changes, so that
 * clients refresh immediately instead of polling often.
 */
public final class ChangeMethods implements MethodSet {
  /** Shorter than the timeouts of browsers and proxies. */
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  private final ChangeCounter changes;

  public ChangeMethods(ChangeCounter changes) {
    this.changes = changes;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.GET,
            "/cluster/quorate/changes",
            "Wait up to 20 seconds for a change of the cluster configuration or membership.",
            Parameters.builder()
                .optional(
                    "after",
                    Type.integer(0, Long.MAX_VALUE),
                    "The 'after' value that the previous call returned")
                .build(),
            Permission.anyUser(),
            this::await));
  }

  private Object await(Call call) throws InterruptedException {
    long known = call.optional("after").map(Long::parseLong).orElse(-1L);
    return Map.of("after", changes.await(known, PATIENCE));
  }
}
