package org.quorate.ha.manage.enrolment;

import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.ha.files.DefaultsFile;
import org.quorate.ha.files.DefaultsFile.Mark;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.manage.config.HaDefaults;
import org.quorate.ha.manage.config.HaResources;
import org.quorate.ha.manage.enrolment.Standing.State;
import org.quorate.ha.status.RequestedState;
import org.quorate.model.GuestType;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.config.GuestSummary;
import org.quorate.tree.replication.ReplicationJob;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The periodic job by which a node puts its own guests under HA, each in the state that it is in.
 * The guest's lock and the {@link EnrolmentGate} keep that state from changing until the resource
 * exists.
 */
public final class Enrolment {
  /** Also the time for which a guest must have been left alone. */
  public static final Duration INTERVAL = Duration.ofSeconds(10);

  /** Obstacles that no watched file shows, such as a disarmed HA, are checked once a minute. */
  private static final int RUNS_PER_SURVEY = 6;

  /** Limits the time for which HA's configuration and the guests are locked. */
  private static final int BATCH_MAX = 50;

  private static final Set<String> SOURCES =
      Set.of(
          "", DefaultsFile.PATH, HaFiles.RESOURCES, "user.cfg", "storage.cfg", ReplicationJob.FILE);
  private static final Logger LOG = LoggerFactory.getLogger(Enrolment.class);

  /** The guests of this node. */
  public interface Local {
    /** Whether a task or a recovery may start, stop or move the guest. */
    boolean isBusy(ServiceId sid) throws IOException;

    /** Makes a sync give up the guest's lock, which can take seconds. */
    void interruptSync(ServiceId sid) throws IOException, InterruptedException;

    /** Locks a guest without waiting; empty if it is locked or busy. */
    Optional<Closeable> lockIfIdle(ServiceId sid) throws IOException, InterruptedException;

    boolean running(ServiceId sid) throws IOException;
  }

  private final NodeName self;
  private final HaFiles files;
  private final HaDefaults defaults;
  private final ClusterView cluster;
  private final EnrolmentSurvey.Pools pools;
  private final Local local;
  private final InstantSource clock;

  /**
   * Runs until the next survey; negative if none is due. Any thread sets it to 0 when a file
   * changes.
   */
  private final AtomicInteger countdown = new AtomicInteger();

  /**
   * The marked VMIDs that the last survey did not find. One listing can miss a guest that migrates.
   */
  private Set<String> missing = Set.of();

  public Enrolment(
      NodeName self,
      HaResources resources,
      ClusterView cluster,
      EnrolmentSurvey.Pools pools,
      Local local,
      InstantSource clock) {
    this.self = self;
    this.files = resources.files();
    this.defaults = resources.defaults();
    this.cluster = cluster;
    this.pools = pools;
    this.local = local;
    this.clock = clock;
  }

  /** A file has changed; any file, if the path is empty. From any thread. */
  public void changed(String path) {
    if (SOURCES.contains(path) || GuestType.isConfigOf(self, path)) {
      countdown.set(0);
    }
  }

  /**
   * Reads nothing unless a file has changed or a guest in scope is left. From one thread, {@link
   * #INTERVAL} apart.
   */
  public void run() throws IOException, InterruptedException {
    if (countdown.getAndUpdate(runs -> Math.max(-1, runs - 1)) != 0) {
      return;
    }
    int next = 0;
    try {
      if (cluster.info().quorate()) {
        next = survey();
      }
    } finally {
      countdown.compareAndSet(-1, next);
    }
  }

  /** Returns the new {@link #countdown}. */
  private int survey() throws IOException, InterruptedException {
    DefaultsFile file = DefaultsFile.read(files);
    List<ServiceId> ready = new ArrayList<>();
    try {
      if (!file.isEnabledAnywhere() && file.marked().isEmpty()) {
        return -1;
      }
      Map<ServiceId, NodeName> homes = new TreeMap<>(files.homes());
      forgetMissing(file, homes.keySet());
      homes.values().retainAll(Set.of(self));
      EnrolmentSurvey survey = new EnrolmentSurvey(files, cluster, pools, clock.instant());
      boolean left = false;
      for (Standing guest : survey.of(homes)) {
        left |= guest.state() == State.WAITING || guest.state() == State.BLOCKED;
        if (guest.state() == State.ENROLLED) {
          left |= !maintain(survey, guest.sid(), file.mark(guest.sid()));
        } else if (guest.state() == State.WAITING
            && stateToRequest(survey, guest.sid()).isPresent()) {
          ready.add(guest.sid());
        }
      }
      enrol(ready);
      return !ready.isEmpty() || !missing.isEmpty() ? 0 : left ? RUNS_PER_SURVEY - 1 : -1;
    } finally {
      defaults.gate().open(ready);
    }
  }

  /** For guests that were removed without this release's destroy operation. */
  private void forgetMissing(DefaultsFile file, Set<ServiceId> guests) throws IOException {
    Set<String> absent = new HashSet<>(file.marked());
    guests.forEach(sid -> absent.remove(sid.name()));
    defaults.forget(absent.stream().filter(missing::contains).toList());
    missing = absent;
  }

  /**
   * Releases a guest that has become a template, and completes an interrupted enrolment. Returns
   * false if it is busy.
   */
  private boolean maintain(EnrolmentSurvey survey, ServiceId sid, Mark mark)
      throws IOException, InterruptedException {
    if (mark != Mark.PENDING && !isTemplate(survey, sid)) {
      return true;
    }
    try (Closeable lock = local.lockIfIdle(sid).orElse(null)) {
      if (lock == null) {
        return false;
      }
      if (isTemplate(survey, sid) && defaults.isEnrolled(sid)) {
        defaults.release(sid).forEach(left -> LOG.info("removed template {} from {}", sid, left));
      } else {
        defaults.confirm(sid);
      }
      return true;
    }
  }

  private boolean isTemplate(EnrolmentSurvey survey, ServiceId sid) throws IOException {
    return survey.config(sid, self).filter(GuestSummary::isTemplate).isPresent();
  }

  private Optional<RequestedState> stateToRequest(EnrolmentSurvey survey, ServiceId sid)
      throws IOException {
    boolean running = local.running(sid);
    Optional<GuestSummary> config = survey.config(sid, self);
    return config.isEmpty() || survey.delay(sid, self, config.get(), running).isPresent()
        ? Optional.empty()
        : Optional.of(running ? RequestedState.STARTED : RequestedState.STOPPED);
  }

  /**
   * The guests are locked after the configuration, so that no start or stop waits for another
   * node's edit. Syncs are interrupted before that, so that no edit waits for them.
   */
  private void enrol(List<ServiceId> ready) throws IOException, InterruptedException {
    List<ServiceId> idle = new ArrayList<>();
    for (ServiceId sid : ready) {
      if (defaults.gate().isQuiet(sid) && !local.isBusy(sid)) {
        local.interruptSync(sid);
        idle.add(sid);
      }
    }
    if (idle.isEmpty()) {
      return;
    }
    List<Closeable> locks = new ArrayList<>();
    try {
      defaults
          .enrol(() -> choose(idle, locks))
          .forEach(sid -> LOG.info("{} is under HA by default", sid));
    } finally {
      for (Closeable lock : locks) {
        lock.close();
      }
    }
  }

  private Map<ServiceId, RequestedState> choose(List<ServiceId> ready, List<Closeable> locks)
      throws IOException, InterruptedException {
    Map<ServiceId, NodeName> idle = new TreeMap<>();
    for (ServiceId sid : ready) {
      if (idle.size() < BATCH_MAX && defaults.gate().close(sid)) {
        local
            .lockIfIdle(sid)
            .ifPresent(lock -> {
              locks.add(lock);
              idle.put(sid, self);
            });
      }
    }
    Map<ServiceId, RequestedState> chosen = new TreeMap<>();
    EnrolmentSurvey fresh = new EnrolmentSurvey(files, cluster, pools, clock.instant());
    for (Standing guest : fresh.of(idle)) {
      if (guest.state() == State.WAITING) {
        stateToRequest(fresh, guest.sid()).ifPresent(state -> chosen.put(guest.sid(), state));
      }
    }
    return chosen;
  }
}
