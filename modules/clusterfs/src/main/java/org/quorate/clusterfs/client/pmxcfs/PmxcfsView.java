package org.quorate.clusterfs.client.pmxcfs;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.quorate.clusterfs.client.ClusterDaemon;
import org.quorate.clusterfs.client.ClusterEvent;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.clusterfs.client.LogEntry;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;

/** The cluster as it was when a command first asked for it. */
public final class PmxcfsView implements ClusterView {
  /** Corosync and the file system answer at once when they run. */
  private static final int ANSWER_MAX_SECONDS = 10;

  private final ClusterDaemon daemon;

  /** Null until first use: showing help needs no cluster. */
  private @Nullable ClusterInfo known;

  /** Whether {@link #live} has started its watch; never reset. */
  private boolean following;

  /** The last state from that watch; null while the file system is offline. */
  private volatile @Nullable ClusterInfo latest;

  public PmxcfsView(ClusterDaemon daemon) {
    this.daemon = daemon;
  }

  @Override
  public synchronized ClusterInfo info() {
    ClusterInfo now = known;
    if (now == null) {
      now = ask();
      known = now;
    }
    return now;
  }

  /** The cluster as it is now, for commands that wait for a change of the membership. */
  public synchronized Optional<ClusterInfo> live() {
    if (!following) {
      latest = info();
      following = true;
      var unused = daemon.watch(this::follow); // until the command's process ends
    }
    return Optional.ofNullable(latest);
  }

  private void follow(ClusterEvent event) {
    if (event instanceof ClusterEvent.Info(ClusterInfo info)) {
      latest = info;
    } else if (event instanceof ClusterEvent.Lost) {
      latest = null;
    }
  }

  private ClusterInfo ask() {
    CompletableFuture<ClusterInfo> first = new CompletableFuture<>();
    try (var ignored = daemon.watch(event -> see(event, first))) {
      return first.get(ANSWER_MAX_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new Refused(Message.of("clusterfs.interrupted", "interrupted"));
    } catch (ExecutionException | TimeoutException silent) {
      throw new Refused(
          Message.of(
              "clusterfs.pmxcfs-unresponsive",
              "the cluster file system is not responding: see 'systemctl status pve-cluster'"));
    }
  }

  private static void see(ClusterEvent event, CompletableFuture<ClusterInfo> first) {
    switch (event) {
      case ClusterEvent.Info(ClusterInfo info) -> first.complete(info);
      case ClusterEvent.Lost lost -> first.completeExceptionally(new IOException(lost.reason()));
      case ClusterEvent.Connected connected -> {}
      case ClusterEvent.Changed changed -> {}
    }
  }

  @Override
  public Optional<byte[]> published(NodeName node, String key) {
    try {
      return daemon.statusGet(node, key);
    } catch (IOException nobodyKnows) {
      return Optional.empty();
    }
  }

  /** Always empty: no command that uses this view reads the log. */
  @Override
  public List<LogEntry> log(int max) {
    return List.of();
  }
}
