package org.quorate.api.daemon;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.quorate.api.MethodSet;
import org.quorate.api.Request;
import org.quorate.api.Verb;
import org.quorate.api.fencing.FencingMethods;
import org.quorate.api.ha.HaFenceMethods;
import org.quorate.api.ha.HaResources;
import org.quorate.clusterfs.client.ClusterDaemon;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.fencing.agent.AgentRunner;
import org.quorate.ha.fencing.device.FenceControl;
import org.quorate.ha.locks.EtcPveLocks;
import org.quorate.model.Refused;
import org.quorate.model.UserId;

/** The daemon's methods for fence devices, on one shared access to the devices. */
final class FenceWiring {
  private FenceWiring() {}

  static List<MethodSet> methods(
      ApiSettings settings,
      HaResources resources,
      ClusterDaemon clusterFs,
      ClusterView cluster,
      Function<Request, @Nullable Object> api) {
    Path run = settings.run().resolve("quorate");
    BiConsumer<UserId, String> log = FencingMethods.clusterLog(clusterFs);
    FenceControl control =
        FenceControl.of(
            resources.files(),
            new EtcPveLocks(resources.files().tree(), clusterFs),
            () -> info(cluster),
            new AgentRunner(AgentRunner.PROGRAMS, settings.etcPve().resolve("priv"), run)::start,
            run,
            Duration.ZERO,
            line -> log.accept(UserId.ROOT, line));
    FencingMethods.Watchdogs watchdogs =
        (node, call) -> {
          String path = "/nodes/" + node + "/quorate/watchdog-drill";
          Object armed = api.apply(new Request(Verb.POST, path, Map.of(), call.onward()));
          return Objects.requireNonNullElse(armed, Map.of());
        };
    return List.of(
        new HaFenceMethods(resources, control),
        new FencingMethods(control, cluster, watchdogs, FencingMethods.OFF_TIME, log));
  }

  private static Optional<ClusterInfo> info(ClusterView cluster) {
    try {
      return Optional.of(cluster.info());
    } catch (Refused away) {
      return Optional.empty();
    }
  }
}
