package org.quorate.simulator.clusterfs.world;

import java.util.EnumSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.quorate.clusterfs.Group;
import org.quorate.clusterfs.tree.TreeLoader;
import org.quorate.clusterfs.wire.EpochMessage;
import org.quorate.clusterfs.wire.EpochMessage.Kind;
import org.quorate.clusterfs.wire.Heartbeat;

/** One computer: its disk, its Corosync and its cluster file system's process. */
public final class Host {
  private static final int PROCESS_START_MAX_MS = 2500;
  private static final int COROSYNC_START_MAX_MS = 4000;
  private static final Votes.Standing NONE = new Votes.Standing(false, new TreeMap<>(), 0, 0, 0);

  public final int id;
  private final World world;
  final Corosync corosync;
  private LongSupplier wallSeconds;
  private Disk disk;
  private @Nullable Engine process;
  private boolean powered;
  private boolean paused;

  /** Whether the process is in one of its repeated stalls. */
  private boolean stalled;

  /** The present series of stalls; each has its own object, which its timers compare. */
  private @Nullable Stalls stalls;

  /** Whether an operator has stopped the process; it stays stopped across a reboot. */
  private boolean stopped;

  /** Whether an operator has taken the host away; it cannot be powered on until it joins again. */
  private boolean retired;

  /** Its local corosync.conf; replaced when the tree has a later one. */
  private NodeList.Version nodeList;

  /** Whether the installed release knows batches. */
  boolean knowsBatches = true;

  private int powers;
  private int starts;
  private Optional<Disk> backup = Optional.empty();
  private Votes.Standing standing = NONE;

  /** A series of stalls and wake-ups, each of which lasts up to a tenth longer than stated. */
  public static final class Stalls {
    public final int stallMs;
    public final int awakeMs;

    private Stalls(int stallMs, int awakeMs) {
      this.stallMs = stallMs;
      this.awakeMs = awakeMs;
    }
  }

  Host(World world, int id, NodeList.Version nodeList) {
    this.nodeList = nodeList;
    this.world = world;
    this.id = id;
    this.corosync = new Corosync(world, id);
    long offsetSeconds = world.between(-7200, 7200);
    this.wallSeconds = () -> World.BIRTH_SECONDS + world.schedule.nowMs() / 1000 + offsetSeconds;
    this.disk = Disk.of(TreeLoader.firstStart(null, wallSeconds.getAsLong()));
  }

  long wallSeconds() {
    return wallSeconds.getAsLong();
  }

  /** Replaces the host's wall clock, which shows seconds since 1970. */
  public void useWallClock(LongSupplier seconds) {
    wallSeconds = seconds;
  }

  public Disk disk() {
    return disk;
  }

  /** The cluster file system's process, while it runs. */
  public Optional<Engine> process() {
    return Optional.ofNullable(process);
  }

  public boolean isPowered() {
    return powered;
  }

  /** Whether its process exists and is not paused. */
  public boolean runsUnhindered() {
    return process != null && !paused && !stalled;
  }

  /** Whether it runs, and is not just between two stalls. */
  public boolean runsSteadily() {
    return runsUnhindered() && stalls == null;
  }

  /** Whether neither its process nor its disk has a fault. */
  public boolean isHealthy() {
    return runsSteadily() && disk.isHealthy() && !process().orElseThrow().gaveUp();
  }

  public Optional<Stalls> stalls() {
    return Optional.ofNullable(stalls);
  }

  public boolean hasEarlierRelease() {
    return !knowsBatches;
  }

  /** The ring that its Corosync believes it is in; 0 for none. */
  public int ring() {
    return corosync.up ? corosync.ring.number : 0;
  }

  // ---- power

  public void powerOn() {
    if (!powered && !retired) {
      powered = true;
      startCorosync(world.between(0, COROSYNC_START_MAX_MS));
      startProcess(world.between(0, PROCESS_START_MAX_MS));
    }
  }

  /** Loses everything in memory and everything not synced to disk. */
  public void powerCut() {
    if (!powered) {
      return;
    }
    powered = false;
    powers++;
    starts++;
    end();
    if (corosync.up) {
      corosync.stop();
      world.totem.stopped(corosync);
    }
    if (world.chance(50)) {
      disk.sync(); // the transaction in progress reached the disk
    }
    disk = disk.afterPowerCut();
    standing = NONE;
  }

  /** An operator copies the database. */
  public void backUp() {
    backup = Optional.of(disk.copy());
  }

  /** An operator restores the copy and starts the host with it. */
  public void restore() {
    powerCut();
    backup.ifPresent(copy -> disk = copy.afterPowerCut());
    powerOn();
  }

  // ---- the list of nodes

  NodeList.Version nodeList() {
    return nodeList;
  }

  /** Corosync reads a later corosync.conf. */
  void reload(NodeList.Version next) {
    if (next.number() > nodeList.number()) {
      nodeList = next;
      world.trace(() -> "host " + id + ": corosync.conf lists " + next.hosts());
      process().ifPresent(Engine::nodesChanged);
      world.votes.reloaded(id);
    }
  }

  void retire() {
    powerCut();
    retired = true;
  }

  /** The host is reinstalled: its database has nothing but this corosync.conf. */
  void reinstall(NodeList.Version list) {
    retired = false;
    nodeList = list;
    backup = Optional.empty();
    disk = Disk.of(TreeLoader.firstStart(list.text(), wallSeconds()));
    world.votes.reloaded(id);
  }

  // ---- Corosync

  /** Corosync is killed, and its service manager restarts it. */
  public void restartCorosync() {
    if (powered && corosync.up) {
      corosync.stop();
      world.totem.stopped(corosync);
      quorum(NONE);
      startCorosync(world.between(500, COROSYNC_START_MAX_MS));
    }
  }

  /** Corosync closes the process's connection to this group, and stays in its ring. */
  public void disconnect(Group group) {
    process().ifPresent(client -> corosync.disconnect(group, client.member()));
  }

  private void startCorosync(int afterMs) {
    int power = powers;
    world.schedule.after(
        afterMs,
        () -> {
          if (powered && power == powers && !corosync.up) {
            corosync.start();
            world.totem.started(corosync);
          }
        });
  }

  /** Votequorum's notification, which reaches the process after a delay. */
  void quorum(Votes.Standing now) {
    if (now.equals(standing)) {
      return;
    }
    boolean told = now.quorate() != standing.quorate() || !now.members().equals(standing.members());
    standing = now;
    world.trace(() -> "host " + id + ": quorum " + now);
    if (process != null && told) {
      process.quorum(now);
    } else if (process != null) {
      process.votesChanged();
    }
  }

  Votes.Standing standing() {
    return standing;
  }

  /** Messages that wait for the ring. */
  public int messagesToSend() {
    return corosync.outbox.size();
  }

  // ---- the process

  /** SIGKILL; the service manager restarts the process. */
  public void killProcess() {
    if (process != null) {
      end();
      startProcess(world.between(100, PROCESS_START_MAX_MS));
    }
  }

  /** Stops the process while Corosync runs, or starts it again. */
  public void stopProcess(boolean now) {
    stopped = now;
    if (now) {
      end();
    } else {
      startProcess(world.between(100, PROCESS_START_MAX_MS));
    }
  }

  /** Installs another release, and restarts the process. */
  public void install(boolean withBatches) {
    knowsBatches = withBatches;
    killProcess();
  }

  /** Whether the installed release would neither send nor understand this. */
  boolean ignores(Group group, byte[] message) {
    if (group == Group.ACK) {
      return !knowsBatches && Heartbeat.matches(message);
    }
    return !knowsBatches
        && group == Group.DCDB
        && EpochMessage.parse(message)
            .filter(said -> EnumSet.of(Kind.BATCH, Kind.BATCHES, Kind.WAIVER).contains(said.kind()))
            .isPresent();
  }

  private void end() {
    if (process != null) {
      Engine ended = process;
      process = null;
      ended.die();
      world.published(this);
    }
  }

  private void startProcess(int afterMs) {
    int start = ++starts;
    world.schedule.after(
        afterMs,
        () -> {
          if (powered && start == starts && process == null && !stopped) {
            Engine started = new Engine(world, this);
            process = started;
            started.pause(paused || stalled);
            started.quorum(standing);
            world.trace(() ->
                "host "
                    + id
                    + ": process "
                    + started.member().pid()
                    + " starts with "
                    + disk.rows());
          }
        });
  }

  /** SIGSTOP and SIGCONT. */
  public void pauseProcess(boolean pause) {
    paused = pause;
    applyPause();
  }

  /** The process stalls now, and again after each wake-up. */
  public void stallRepeatedly(int stallMs, int awakeMs) {
    Stalls series = new Stalls(stallMs, awakeMs);
    stalls = series;
    stall(series, true);
  }

  public void stopStalling() {
    stalls = null;
    stalled = false;
    applyPause();
  }

  private void stall(Stalls series, boolean now) {
    if (series.equals(stalls)) {
      world.trace(() -> "host " + id + (now ? " stalls" : " wakes up"));
      stalled = now;
      applyPause();
      int ms = now ? series.stallMs : series.awakeMs;
      world.schedule.after(world.between(ms, ms + ms / 10), () -> stall(series, !now));
    }
  }

  private void applyPause() {
    if (process != null) {
      process.pause(paused || stalled);
    }
  }
}
