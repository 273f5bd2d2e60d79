package org.quorate.clusterfs.client.pmxcfs;

import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.quorate.clusterfs.client.ClusterDaemon;
import org.quorate.clusterfs.client.ClusterEvent;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.corosync.CorosyncUnavailable;
import org.quorate.corosync.connection.Reconnect;
import org.quorate.corosync.quorum.QuorumListener;
import org.quorate.corosync.quorum.QuorumState;
import org.quorate.corosync.quorum.QuorumWatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The stream of events where nobody sends one: Corosync tells of its membership at once, and looks
 * at the files find what changed: every half second, and much oftener for a while after the
 * membership changed, when guests may wait for it. A file system that stands still holds up the
 * looks, not the membership.
 */
final class PmxcfsEvents implements ClusterDaemon.Events {
  private static final Logger LOG = LoggerFactory.getLogger(PmxcfsEvents.class);

  /** A look takes about a tenth of a millisecond for each node. */
  private static final long BETWEEN_LOOKS_MS = 500;

  private static final long BETWEEN_URGENT_LOOKS_MS = 50;

  /** Guests of a lost node are usually recovered by then. */
  private static final long URGENT_MS = 20_000;

  private final FilePoller looks;
  private final GuardedMembership acting;
  private final Consumer<ClusterEvent> listener;
  private final ExecutorService events =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().daemon().name("cluster-events").factory());
  private final Thread looking;

  /** Ends the pause before the next look, so that the urgent ones begin at once. */
  private final Semaphore news = new Semaphore(0);

  /** Since when looks are urgent, by {@link System#nanoTime}; set by each new membership. */
  private volatile long urgentSinceNs = System.nanoTime();

  private final AtomicReference<@Nullable Reconnect<QuorumWatch>> quorum = new AtomicReference<>();

  /** What Corosync told last; null before. Used by the thread of the events alone, as all below. */
  private @Nullable Corosync corosync;

  /** As seen at the last look; null while the file system does not answer. */
  private @Nullable Members members;

  /** What the listener knows; null = that nothing is known. */
  private @Nullable ClusterInfo told;

  /** Whether the listener heard of a loss that goes on. */
  private boolean toldLost;

  private record Corosync(boolean quorate, Set<Integer> present) {}

  PmxcfsEvents(FilePoller looks, GuardedMembership acting, Consumer<ClusterEvent> listener) {
    this.looks = looks;
    this.acting = acting;
    this.listener = listener;
    this.looking = Thread.ofPlatform().daemon().name("cluster-looks").unstarted(this::lookOn);
  }

  PmxcfsEvents start() {
    quorum.set(Reconnect.start("quorum", this::connect, tie()));
    looking.start();
    return this;
  }

  private QuorumWatch connect(Consumer<String> lost) throws CorosyncUnavailable {
    try {
      return QuorumWatch.connect(listener(lost));
    } catch (CorosyncUnavailable away) {
      soon(() -> corosync(new Corosync(false, Set.of()))); // without it nobody has quorum
      throw away;
    }
  }

  private Reconnect.Listener<QuorumWatch> tie() {
    return new Reconnect.Listener<>() {
      @Override
      public void connected(QuorumWatch watch) throws CorosyncUnavailable {
        watch.start();
      }

      @Override
      public void lost(String why) {
        soon(() -> corosync(new Corosync(false, Set.of())));
      }
    };
  }

  private QuorumListener listener(Consumer<String> lost) {
    return new QuorumListener() {
      @Override
      public void changed(QuorumState state) {
        soon(() -> corosync(new Corosync(state.quorate(), Set.copyOf(state.members()))));
      }

      @Override
      public void lost(String why) {
        lost.accept(why);
      }
    };
  }

  private void lookOn() {
    try {
      while (true) {
        try {
          FilePoller.Seen seen = looks.look();
          soon(() -> seen(seen));
          acting.write();
        } catch (IOException away) {
          soon(() -> away(String.valueOf(away.getMessage())));
        }
        pause();
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }

  private void pause() throws InterruptedException {
    boolean urgent = System.nanoTime() - urgentSinceNs < URGENT_MS * 1_000_000;
    var unused =
        news.tryAcquire(urgent ? BETWEEN_URGENT_LOOKS_MS : BETWEEN_LOOKS_MS, TimeUnit.MILLISECONDS);
    var alsoUnused = news.drainPermits();
  }

  private void soon(Runnable work) {
    try {
      events.execute(work);
    } catch (RejectedExecutionException closed) {
      LOG.debug("an event arrived after the stream was closed");
    }
  }

  private void corosync(Corosync now) {
    corosync = now;
    urgentSinceNs = System.nanoTime();
    news.release();
    tellInfo();
  }

  private void seen(FilePoller.Seen seen) {
    members = seen.members();
    acting.read(seen.lastActed());
    tellInfo();
    if (told != null) {
      seen.changed().forEach(path -> tell(new ClusterEvent.Changed(path, 0)));
    }
  }

  private void away(String reason) {
    members = null;
    told = null;
    if (!toldLost) {
      toldLost = true;
      tell(new ClusterEvent.Lost(reason));
    }
  }

  private void tellInfo() {
    Members files = members;
    if (files == null || corosync == null && files.clustered()) {
      return;
    }
    ClusterInfo now =
        corosync == null
            ? files.with(true, Set.of())
            : acting.judged(
                files.with(corosync.quorate(), corosync.present()), System.nanoTime() / 1_000_000);
    if (told == null) {
      toldLost = false;
      tell(new ClusterEvent.Connected());
    }
    if (!now.equals(told)) {
      told = now;
      tell(new ClusterEvent.Info(now));
    }
  }

  private void tell(ClusterEvent event) {
    try {
      listener.accept(event);
    } catch (RuntimeException bug) {
      LOG.error("a watcher failed on {}; the event stream continues", event, bug);
    }
  }

  @Override
  public void close() {
    looking.interrupt();
    Reconnect<QuorumWatch> connection = quorum.getAndSet(null);
    if (connection != null) {
      connection.close();
    }
    events.shutdownNow();
  }
}
