package org.quorate.api.storagemodel;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.quorate.api.ApiException;
import org.quorate.api.Caller;
import org.quorate.api.ChangeAttributor;
import org.quorate.api.Dispatcher;
import org.quorate.api.NodeForwarder;
import org.quorate.api.Page;
import org.quorate.api.Request;
import org.quorate.api.replication.ManualScheduler;
import org.quorate.blocks.StorageDaemon;
import org.quorate.guest.disk.ReassignmentRecord;
import org.quorate.guest.recovery.VmOperationKinds;
import org.quorate.guest.volume.Allocation;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.migration.replication.replica.LocalReplicas;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Upid;
import org.quorate.model.UserId;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.PendingOperation;
import org.quorate.operations.schedule.Scheduler;
import org.quorate.operations.tasks.TaskBody;
import org.quorate.operations.tasks.Tasks;
import org.quorate.vm.recovery.VmRecovery;
import tools.jackson.databind.json.JsonMapper;

/**
 * One run of a node's API daemon, inside the test's process.
 *
 * <p>In an {@link Instrumented} test it can be killed after any effect: see {@link DaemonProcess}.
 * Otherwise each of its threads stops permanently at its next checkpoint (a line of a task's log, a
 * clock read, a call between nodes), and its lock directory becomes unusable, which keeps its
 * background work from touching the guests.
 */
final class Daemon implements NodeForwarder, InstantSource {
  static final int CONNECT_FAILED = 595;
  static final int ANSWER_FAILED = 596;

  /** Threads that have no checkpoint ahead get this long to end before the next daemon starts. */
  static final Duration DRAIN_LIMIT = Duration.ofSeconds(30);

  private static final Pattern LOCK_WAIT =
      Pattern.compile("ReentrantLock\\.tryLock|Thread\\.sleep[^,]*, [^,]*ClusterLock\\.");

  private static final long MAX_PAUSE_MS = 200;
  private static final ThreadGroup ALL_DAEMONS = new ThreadGroup("daemons");

  /** A killed daemon is restarted when the command ends, or when its peers keep calling it. */
  private static final int CALLS_UNTIL_RESTART = 2;

  private final AtomicInteger callsWhileDead = new AtomicInteger();
  private final String node;
  private final TestCluster cluster;
  private final Path locks;
  private final ThreadGroup threads;
  private final Set<Thread> stopped = ConcurrentHashMap.newKeySet();
  private final CompletableFuture<Object> death = new CompletableFuture<>();
  private final DaemonProcess process;

  /** The storage locks that existed when it was killed, with their file keys. */
  private Map<Path, Object> abandoned = Map.of();

  private final NodeApi api;
  private final Scheduler background = new Scheduler(InstantSource.system());

  /** A process that dies with this daemon; started when its id is first needed. */
  private Process placeholder;

  Daemon(String node, TestCluster cluster) throws IOException {
    this.node = node;
    this.cluster = cluster;
    locks = Files.createTempDirectory(cluster.runDirectory(node).getParent(), "locks");
    threads = new ThreadGroup(ALL_DAEMONS, node);
    process =
        new DaemonProcess(
            cluster.host(node),
            this::reach,
            () -> cluster.clocks().error(node),
            lock -> cluster.faults().timesOut(lock, false));
    api = process.inside(() -> NodeApi.of(this, cluster));
  }

  /** Recovers from what the previous daemon left, as every daemon does when it starts. */
  void adopt() {
    execute(() -> {
      VmRecovery recovery = api.guests().vmRecovery;
      Journal journal = recovery.journal();
      // The loops start on a virtual thread, so that they are not in the group that drain()
      // awaits.
      Uninterruptible.run(() ->
          recovery.start(
              background, (vmid, what) -> cluster.log(node, "VM " + vmid + ": " + what)));
      if (cluster.allowsContainers()) {
        Uninterruptible.run(() -> api.guests().superviseContainers(background));
      }
      Uninterruptible.run(() ->
          api.guests()
              .vms
              .configuration
              .deviceWatch
              .start(background, what -> cluster.log(node, what)));
      api.registerRecoveries();
      journal.recoverNow(VmOperationKinds.REATTACH);
      journal.recoverNow(StorageDaemon.KIND);
      journal.recoverNow(Allocation.KIND);
      journal.recoverNow(ReassignmentRecord.KIND);
      journal.recoverNow(LocalReplicas.KIND);
      Uninterruptible.run(() -> journal.start(background));
      return null;
    });
  }

  /**
   * Runs the pending recoveries without their retry intervals; false while one is still at work.
   */
  boolean recover() {
    Journal journal = api.guests().shared.journal;
    return (Boolean)
        execute(() -> {
          List<PendingOperation> pending = journal.pending();
          for (PendingOperation one : pending) {
            journal.recoverNow(one.operation().kind());
          }
          return pending.isEmpty()
              || journal.pending().stream()
                  .noneMatch(one -> one.state() == PendingOperation.State.RECOVERING);
        });
  }

  String node() {
    return node;
  }

  /** The process id for its tasks, by which the HA manager notices that the daemon has died. */
  synchronized int pid() throws IOException {
    if (isDead()) {
      return Integer.MAX_VALUE;
    }
    if (placeholder == null) {
      placeholder = new ProcessBuilder("cat").start();
      process.closeAtDeath(() -> placeholder.destroyForcibly().onExit().join());
    }
    return (int) placeholder.pid();
  }

  Path locks() {
    return locks;
  }

  ManualScheduler scheduler() {
    return api.scheduler();
  }

  /**
   * Answers a request; a task runs to its end first.
   *
   * @throws ApiException if the request or its task fails, or the daemon dies
   */
  Object answer(Request request) {
    if (request.path().matches(".*/tasks/.*/status")) { // only a task that succeeded has an id
      return execute(() -> Map.of("status", "stopped", "exitstatus", "OK"));
    }
    Tasks tasks =
        (type, id, user, body) -> {
          runTask(body);
          return new Upid(new NodeName(node), 1, 1, 1, type, id, user.toString());
        };
    Dispatcher dispatcher =
        new Dispatcher(new NodeName(node), api.table(), tasks, this, ChangeAttributor.NOBODY);
    Object answer = execute(() -> dispatcher.answer(request));
    JsonMapper json = JsonMapper.shared();
    return answer instanceof Page
        ? answer
        : json.readValue(json.writeValueAsBytes(answer), Object.class);
  }

  private void runTask(TaskBody body) {
    reach(FaultInjector.TASK);
    try {
      body.run(
          new Progress() {
            @Override
            public void line(String text) {
              stopIfDead();
              cluster.log(node, text);
              checkpoint();
            }

            @Override
            public void warn(String text) {
              line("WARN: " + text);
            }
          });
    } catch (Exception failed) {
      throw ApiException.failed(
          Message.verbatim(Objects.toString(failed.getMessage(), failed.toString())));
    }
  }

  /** Runs work on a thread of this daemon and waits for it, or for the daemon's death. */
  Object execute(Callable<Object> work) {
    if (isDead()) {
      throw new ApiException(CONNECT_FAILED, Message.verbatim(node + ": connection refused"));
    }
    CompletableFuture<Object> result = new CompletableFuture<>();
    Thread thread =
        Thread.ofPlatform()
            .group(threads)
            .daemon()
            .start(() -> {
              try {
                result.complete(process.inside(work::call));
              } catch (Throwable failed) {
                result.completeExceptionally(failed);
              }
            });
    try {
      return CompletableFuture.anyOf(result, death).get(Host.LIMIT.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException failed) {
      if (isDead()) {
        throw new ApiException(ANSWER_FAILED, Message.verbatim(node + ": daemon killed"));
      }
      throw failed.getCause() instanceof ApiException known
          ? known
          : new IllegalStateException(failed.getCause());
    } catch (TimeoutException hangs) {
      throw new IllegalStateException(node + " hangs at " + List.of(thread.getStackTrace()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ApiException(ANSWER_FAILED, Message.verbatim("interrupted"));
    }
  }

  @Override
  public Object ask(NodeName other, Request request) {
    checkpoint();
    Daemon peer = peer(other.value());
    peer.reach("call");
    if (cluster.faults().dropsCall()) {
      throw new ApiException(CONNECT_FAILED, Message.verbatim(other + ": no route to host"));
    }
    Caller caller = new Caller(UserId.ROOT, cluster.address(node), null, null, true, true);
    Object answer;
    try {
      answer =
          peer.answer(new Request(request.verb(), request.path(), request.parameters(), caller));
    } finally {
      peer.reach("answer");
      reach("called");
      stopIfDead();
    }
    if (peer.isDead() || cluster.faults().dropsCall()) {
      throw new ApiException(ANSWER_FAILED, Message.verbatim(other + ": connection reset"));
    }
    return answer;
  }

  private Daemon peer(String name) {
    Daemon peer = cluster.daemon(name);
    if (peer.isDead() && peer.callsWhileDead.incrementAndGet() > CALLS_UNTIL_RESTART) {
      try {
        DaemonProcess.outside(() -> {
          cluster.restartIfKilled(name);
          return null;
        });
      } catch (Exception failed) {
        throw new IllegalStateException(failed);
      }
    }
    return cluster.daemon(name);
  }

  @Override
  public Instant instant() {
    checkpoint();
    return Instant.now().plus(cluster.faults().clockOffset()).plus(process.clockError());
  }

  private void checkpoint() {
    stopIfDead();
    reach(FaultInjector.NO_EFFECT);
    stopIfDead();
  }

  private void reach(String point) {
    DaemonProcess.outside(() -> {
      // A container's start ends with a write.
      if (point.startsWith("run:") || point.startsWith("qmp:") || point.startsWith("write:")) {
        cluster.ha().ifPresent(ha -> ha.checker.noteStarts(node));
      }
      cluster.faults().checkpoint(this, point);
      return null;
    });
  }

  void stopIfDead() {
    if (Instrumented.isActive()) {
      Hooks.requireAlive();
      return;
    }
    while (isDead()) {
      stopped.add(Thread.currentThread());
      var unused = Thread.interrupted();
      LockSupport.park();
    }
  }

  boolean isDead() {
    return process.isDead();
  }

  /** Without instrumentation, a kill cannot close the daemon's connection to a QEMU. */
  boolean canBeKilled() {
    return !isDead()
        && (Instrumented.isActive()
            || Command.VMIDS.stream()
                .flatMap(vmid -> cluster.qemu(node, vmid).stream())
                .allMatch(RunningGuest::isMonitorFree));
  }

  synchronized void kill() {
    if (!isDead()) {
      process.kill();
      death.completeExceptionally(new DaemonProcess.Killed());
      background.close();
      try {
        Files.move(locks, Path.of(locks + "-dead"));
        Files.createFile(locks);
        abandoned = storageLocks();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private Map<Path, Object> storageLocks() throws IOException {
    Map<Path, Object> held = new HashMap<>();
    for (Path lock : Host.list(cluster.etcPve().resolve("priv/lock"))) {
      try {
        if (lock.getFileName().toString().contains("storage-")) {
          held.put(lock, Files.readAttributes(lock, BasicFileAttributes.class).fileKey());
        }
      } catch (NoSuchFileException released) {
        continue;
      }
    }
    return held;
  }

  /** Frees the locks that were held at the kill and still are, as /etc/pve does after 120 s. */
  synchronized void expireStorageLocks() throws IOException {
    for (Map.Entry<Path, Object> lock : storageLocks().entrySet()) {
      if (lock.getValue().equals(abandoned.get(lock.getKey()))) {
        Files.deleteIfExists(lock.getKey());
      }
    }
  }

  /** Waits until no thread of this daemon works any more, or the limit has passed. */
  void drain(Duration limit) throws InterruptedException {
    if (isDead() && Instrumented.isActive()) {
      process.awaitEnd(limit);
      return;
    }
    long end = System.nanoTime() + limit.toNanos();
    for (long pauseMs = 2; isWorking() && System.nanoTime() < end; pauseMs *= 2) {
      pauseMs = Math.min(pauseMs, MAX_PAUSE_MS);
      Thread.sleep(pauseMs);
    }
  }

  private boolean isWorking() {
    return threads().anyMatch(one -> !stopped.contains(one) && !isIdle(one));
  }

  private Stream<Thread> threads() {
    Thread[] all = new Thread[threads.activeCount() + 8];
    return Arrays.stream(all, 0, threads.enumerate(all));
  }

  /** Whether a command waits for the lock of a guest, a storage or a file. */
  boolean waitsForLock() {
    return threads()
        .filter(one -> one.getState() == Thread.State.TIMED_WAITING)
        .anyMatch(one -> LOCK_WAIT.matcher(Arrays.toString(one.getStackTrace())).find());
  }

  /**
   * Whether it is an idle thread of a pool, waits for a connection or a guest's exit, or may be
   * waiting for a thread that was stopped.
   */
  private boolean isIdle(Thread thread) {
    String stack = Arrays.toString(thread.getStackTrace());
    // The worker of Uninterruptible has the waiting thread's name; unless the worker is stopped,
    // both will go on.
    boolean goesOn =
        stack.contains(".Uninterruptible.get(")
            && stopped.stream().noneMatch(one -> one.getName().equals(thread.getName()));
    return stack.contains(".getTask(")
        || stack.contains("ServerSocket.accept(")
        || stack.contains("ProcessExits.poll(")
        || isDead() && stack.contains(".awaitDone(") && !goesOn;
  }
}
