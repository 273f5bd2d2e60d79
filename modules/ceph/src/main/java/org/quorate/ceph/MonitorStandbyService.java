package org.quorate.ceph;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.quorate.ceph.MonitorStandby.Observation;
import org.quorate.linux.ceph.AdminSocket;
import org.quorate.linux.kernel.ChangeWatch;
import org.quorate.model.io.ErrorText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * Stops and restarts this node's monitors as {@link MonitorStandby} decides, and watches the return
 * of a site.
 */
public final class MonitorStandbyService {
  /** The delay between two calls of {@link #check}. */
  public static final Duration CHECK_INTERVAL = Duration.ofSeconds(3);

  private static final Logger LOG = LoggerFactory.getLogger(MonitorStandbyService.class);

  /** Whether this node has Corosync quorum; throws while that is unknown. */
  @FunctionalInterface
  public interface Quorum {
    boolean here() throws IOException;
  }

  /** Once a minute, since each check starts a program. */
  private static final int RECOVERY_LOOKS = 20;

  private final CephNode place;
  private final Path marks;
  private final Quorum quorum;
  private final Daemons daemons;
  private final Map<String, MonitorStandby> known = new HashMap<>();

  /** Set while a {@link StretchRecovery} runs. */
  private final AtomicBoolean checking = new AtomicBoolean();

  /** The checks that have found monitors of both sites in the quorum. */
  private long looks;

  /**
   * @param run a directory that is empty after a boot; it records which monitors were stopped
   */
  public MonitorStandbyService(CephNode place, Path run, Quorum quorum) {
    this.place = place;
    this.marks = run;
    this.quorum = quorum;
    this.daemons = new Daemons(place);
  }

  /**
   * Checks each monitor of this node once. Calls must not overlap, and one blocks for as long as a
   * monitor or systemd does not respond.
   */
  public void check() throws IOException {
    for (String id : daemons.ids(DaemonType.MONITOR)) {
      look(id);
    }
  }

  /** As {@link #check}; returns the delay before the next call, which is long without monitors. */
  public Duration poll(ChangeWatch watch) throws IOException {
    if (known.isEmpty()) {
      watch.follow(() -> List.of(daemons.directory(DaemonType.MONITOR)));
    }
    check();
    return known.isEmpty() ? watch.idleDelay(CHECK_INTERVAL) : CHECK_INTERVAL;
  }

  private void look(String id) throws IOException {
    Path mark = marks.resolve("ceph-mon-" + id + ".stopped");
    boolean stopped = Files.exists(mark);
    MonitorStandby state = known.computeIfAbsent(id, same -> new MonitorStandby());
    Optional<Observation> seen = stopped ? Optional.empty() : seen(id);
    if (seen.filter(one -> one.decides() && one.bothSites()).isPresent()) {
      checkRecovery();
    }
    switch (state.step(quorum.here(), stopped, seen)) {
      case NONE -> {}
      case STOP -> {
        Files.writeString(mark, "");
        daemons.systemctl("stop", Daemons.unit(DaemonType.MONITOR, id));
        LOG.warn(
            "stopped Ceph monitor '{}': the sites cannot reach each other, and Ceph continues on"
                + " the site that has cluster quorum. The monitor is restarted when this node regains quorum",
            id);
      }
      case START -> {
        daemons.systemctl("start", Daemons.unit(DaemonType.MONITOR, id));
        Files.delete(mark);
        LOG.info("restarted Ceph monitor '{}'", id);
      }
    }
  }

  /** On a thread of its own, because {@code ceph} waits while the sites are partitioned. */
  private void checkRecovery() {
    if (++looks % RECOVERY_LOOKS != 0 || !checking.compareAndSet(false, true)) {
      return;
    }
    Thread.ofVirtual()
        .name("ceph-stretch-recovery")
        .start(() -> {
          try {
            new StretchRecovery(place).check();
          } catch (IOException | RuntimeException failed) {
            LOG.info("cannot check Ceph's stretch mode: {}", ErrorText.describe(failed));
          } finally {
            checking.set(false);
          }
        });
  }

  private Optional<Observation> seen(String id) {
    AdminSocket socket = AdminSocket.ofMonitor(place.root(), id);
    try {
      return MonitorStandby.read(JsonMapper.shared().readTree(socket.ask("mon_status")));
    } catch (IOException | JacksonException away) {
      return Optional.empty(); // it is starting, or was stopped externally
    }
  }
}
