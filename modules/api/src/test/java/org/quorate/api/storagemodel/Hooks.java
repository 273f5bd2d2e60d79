package org.quorate.api.storagemodel;

import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.nio.channels.FileChannel;
import java.nio.file.CopyOption;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import javax.net.ssl.SSLSocket;
import org.quorate.blocks.qmp.QmpClient;
import org.quorate.linux.kernel.PosixSpawn;
import org.quorate.linux.process.BoundProcesses;
import org.quorate.model.io.DurableFile;
import org.quorate.storage.process.QueryThreads;
import tools.jackson.databind.JsonNode;

/**
 * What the instrumented product calls. A kill point follows each effect, and is named after it:
 * {@code qmp:blockdev-add}, {@code run:qemu-img}, {@code write:N.conf}.
 */
public final class Hooks {
  /** The hook is called in place of that class's method of the same name. */
  @Retention(RetentionPolicy.RUNTIME)
  @interface Replaces {
    Class<?> value();

    /** The method's name, if it is not the hook's. */
    String method() default "";
  }

  /** A kill after one of these leaves the same state as a kill at the previous point. */
  private static final Pattern QUERY =
      Pattern.compile("(x-debug-)?query-.*|qom-(get|list).*|qmp_capabilities");

  /** A query is a point if it shows that a job or a migration has reached one of these states. */
  private static final Set<String> MILESTONES =
      Set.of("ready", "concluded", "pre-switchover", "completed");

  /** The parts of a file's name that may differ between runs. */
  private static final Pattern VARIABLE =
      Pattern.compile("(?!qcow2)\\b\\w*[0-9][\\w-]*|\\b[a-f]{8}-[\\w-]*");

  private Hooks() {}

  public static void requireAlive() {
    DaemonProcess.current().ifPresent(DaemonProcess::requireAlive);
  }

  public static void opened(Object descriptor) {
    // Closing a TLS socket sends a message. The socket below it is closed instead.
    if (descriptor instanceof AutoCloseable open && !(descriptor instanceof SSLSocket)) {
      DaemonProcess.current().ifPresent(daemon -> daemon.closeAtDeath(open));
    }
  }

  /** The nodes share one kernel, so each needs other cgroups for its containers. */
  public static String cgroup(String name) {
    return DaemonProcess.current().map(daemon -> daemon.host() + "-" + name).orElse(name);
  }

  private static void point(String name) {
    DaemonProcess.current().ifPresent(daemon -> daemon.point(name));
  }

  private static Path point(String kind, Path file) {
    String name = String.valueOf(file.getFileName());
    // A temporary file takes effect when it is renamed, and an empty cgroup has no effect.
    boolean cgroup = kind.equals("remove") && file.startsWith("/sys");
    if (!name.contains(".tmp") && !file.startsWith("/proc") && !cgroup) {
      point(kind + ":" + VARIABLE.matcher(name).replaceAll("N"));
    }
    return file;
  }

  @Replaces(QmpClient.class)
  public static JsonNode execute(
      QmpClient qmp, String command, Map<String, ?> arguments, Duration limit)
      throws IOException, InterruptedException {
    JsonNode answer = qmp.execute(command, arguments, limit);
    if (command.equals("system_powerdown")) {
      RunningGuest.powerOff(qmp);
    }
    if (QUERY.matcher(command).matches()) {
      answer.findValuesAsString("status").stream()
          .filter(MILESTONES::contains)
          .findFirst()
          .ifPresent(status -> point("seen:" + status));
    } else {
      point("qmp:" + command);
    }
    return answer;
  }

  @Replaces(Files.class)
  public static Path move(Path from, Path to, CopyOption... options) throws IOException {
    return point("write", Files.move(from, to, options));
  }

  @Replaces(Files.class)
  public static Path write(Path file, byte[] content, OpenOption... options) throws IOException {
    return point("write", Files.write(file, content, options));
  }

  @Replaces(Files.class)
  public static Path writeString(Path file, CharSequence text, OpenOption... options)
      throws IOException {
    return point("write", Files.writeString(file, text, options));
  }

  @Replaces(Files.class)
  public static Path createFile(Path file, FileAttribute<?>... attributes) throws IOException {
    return point("create", Files.createFile(file, attributes));
  }

  @Replaces(Files.class)
  public static Path createDirectory(Path file, FileAttribute<?>... attributes) throws IOException {
    String name = String.valueOf(file.getFileName());
    if (file.resolveSibling("").endsWith("priv/lock")
        && DaemonProcess.current().filter(daemon -> daemon.timesOut(name)).isPresent()) {
      throw TestCluster.lockTimeout(name);
    }
    return point("create", Files.createDirectory(file, attributes));
  }

  @Replaces(Files.class)
  public static Path createLink(Path link, Path existing) throws IOException {
    return point("create", Files.createLink(link, existing));
  }

  @Replaces(Files.class)
  public static void delete(Path file) throws IOException {
    Files.delete(file);
    point("remove", file);
  }

  @Replaces(Files.class)
  public static boolean deleteIfExists(Path file) throws IOException {
    boolean existed = Files.deleteIfExists(file);
    if (existed) {
      point("remove", file);
    }
    return existed;
  }

  /** The point of a {@code DurableFile} is its rename: its flushes matter only to a power cut. */
  @Replaces(FileChannel.class)
  public static void force(FileChannel file, boolean metadata) throws IOException {
    file.force(metadata);
    Class<?> caller =
        StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
            .getCallerClass()
            .getNestHost();
    if (caller != DurableFile.class) {
      point("flush:" + caller.getSimpleName());
    }
  }

  @Replaces(PosixSpawn.class)
  public static Process start(List<String> argv, List<String> environment, boolean mergeErrors)
      throws IOException {
    return started(PosixSpawn.start(argv, environment, mergeErrors), program(argv));
  }

  @Replaces(ProcessBuilder.class)
  public static Process start(ProcessBuilder builder) throws IOException {
    return started(builder.start(), program(builder.command()));
  }

  /** These programs die with the daemon, so there is also a point while they run. */
  @Replaces(BoundProcesses.class)
  public static List<Process> startPipeline(List<ProcessBuilder> programs) throws IOException {
    String name = program(programs.getFirst().command());
    List<Process> processes = BoundProcesses.startPipeline(programs);
    for (Process process : processes) {
      started(process, name);
      opened(
          (AutoCloseable)
              () -> {
                process.toHandle().destroyForcibly();
                process.onExit().join();
              });
    }
    point("start:" + name);
    return processes;
  }

  private static String program(List<String> argv) {
    return String.valueOf(Path.of(argv.getFirst()).getFileName());
  }

  private static Process started(Process process, String name) {
    DaemonProcess.current().ifPresent(daemon -> daemon.started(process, name));
    return process;
  }

  @Replaces(Process.class)
  public static int exitValue(Process process) {
    int code = process.exitValue();
    DaemonProcess.current().ifPresent(daemon -> daemon.ended(process));
    return code;
  }

  @Replaces(Process.class)
  public static int waitFor(Process process) throws InterruptedException {
    process.waitFor();
    return exitValue(process);
  }

  /** Completes on a thread of the daemon, so that dependent actions die with it. */
  @Replaces(ProcessHandle.class)
  public static CompletableFuture<ProcessHandle> onExit(ProcessHandle process) {
    CompletableFuture<ProcessHandle> own = new CompletableFuture<>();
    Thread.startVirtualThread(() -> own.complete(process.onExit().join()));
    return own;
  }

  /** A thread of the shared pool would still belong to the daemon that used it first. */
  @Replaces(QueryThreads.class)
  public static void start(String name, Runnable query) {
    Thread.ofPlatform().daemon().name(name).start(query);
  }

  @Replaces(value = Instant.class, method = "now")
  public static Instant instant() {
    return Instant.now()
        .plus(DaemonProcess.current().map(DaemonProcess::clockError).orElse(Duration.ZERO));
  }

  @Replaces(System.class)
  public static long currentTimeMillis() {
    return instant().toEpochMilli();
  }

  @Replaces(InstantSource.class)
  public static InstantSource system() {
    return Hooks::instant;
  }

  @Replaces(LocalDateTime.class)
  public static LocalDateTime now() {
    return now(ZoneId.systemDefault());
  }

  @Replaces(LocalDateTime.class)
  public static LocalDateTime now(ZoneId zone) {
    return LocalDateTime.ofInstant(instant(), zone);
  }
}
