package org.quorate.api.overview;

import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.quorate.api.Answering;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.cluster.status.ChangeCounter;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.model.NodeName;

/**
 * {@code /cluster/quorate/changes}: a long poll that returns when something changes, so that
 * clients refresh immediately instead of polling often. The answer also names this node and says
 * whether it is quorate, which users without Sys.Audit learn nowhere else.
 */
public final class ChangeMethods implements MethodSet {
  /** Shorter than the timeouts of browsers and proxies. */
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  record ClusterChange(long after, NodeName node, boolean quorate) {}

  private final ChangeCounter changes;
  private final Supplier<ClusterInfo> cluster;

  public ChangeMethods(ChangeCounter changes, Supplier<ClusterInfo> cluster) {
    this.changes = changes;
    this.cluster = cluster;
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
            Answering.with(ClusterChange.class, this::await)));
  }

  private ClusterChange await(Call call) throws InterruptedException {
    long known = call.optional("after").map(Long::parseLong).orElse(-1L);
    long after = changes.await(known, PATIENCE);
    ClusterInfo info = cluster.get();
    boolean quorate = !info.clustered() || info.quorate();
    return new ClusterChange(after, info.node(), quorate);
  }
}
