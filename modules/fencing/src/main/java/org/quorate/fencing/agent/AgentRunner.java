package org.quorate.fencing.agent;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.quorate.fencing.ledger.AgentOutcome;
import org.quorate.fencing.ledger.FenceAction;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.OsRelease;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs fence agents through their common interface. Options are passed as {@code key=value} lines
 * on standard input, so that no secret appears in an argument list. The exit code is the result
 * ("off" and "on": 0 done; "status": 0 on, 2 off). An agent whose "off" proves nothing is not run.
 * Each run has its own thread.
 */
public final class AgentRunner {
  private static final Logger LOG = LoggerFactory.getLogger(AgentRunner.class);

  /** The directory into which Debian installs the agents. */
  public static final Path PROGRAMS = Path.of("/usr/sbin");

  /** Valid agent names; the name becomes part of a path. */
  static final Pattern AGENT = Pattern.compile("fence_[a-z0-9_]{1,50}");

  private static final int STATUS_ON = 0;
  private static final int STATUS_OFF = 2;

  /** Agents and Python's libraries also exit with 2 when their arguments are wrong. */
  private static final Pattern SAID_OFF = Pattern.compile("(?im)^\\s*status:\\s*off\\s*$");

  private static final Duration METADATA_LIMIT = Duration.ofSeconds(20);

  /** A killed process exits immediately, unless it is blocked on disk I/O. */
  private static final Duration KILL_LIMIT = Duration.ofSeconds(2);

  private static final byte[] PYTHON = "#!/usr/bin/python3".getBytes(StandardCharsets.US_ASCII);

  private final Path agents;
  private final HelperPrograms helpers;
  private final AgentOptions options;
  private final PrestartedAgents readyAgents;
  private final IpmiSessions sessions;
  private final SilentBmcs silence = new SilentBmcs();

  /** Whether an agent's "off" is proof, by program path; re-evaluated when the file changes. */
  private final Map<Path, Judged> judged = new ConcurrentHashMap<>();

  /** The verdict from a program's metadata; a package update invalidates it. */
  private record Judged(FileTime modified, Optional<NoProof> objection) {}

  /**
   * @param agents where the programs are: {@code /usr/sbin}
   * @param secrets where the file of a {@link SecretOption} is looked up: {@code /etc/pve/priv}
   * @param run a directory in memory that only root can write: {@code /run/quorate}; may be mounted
   *     {@code noexec}
   */
  public AgentRunner(Path agents, Path secrets, Path run) {
    this(agents, secrets, run, HelperPrograms.installed());
  }

  /** With the helper scripts in another directory than the installation's {@code libexec}. */
  public AgentRunner(Path agents, Path secrets, Path run, Path libexec) {
    this.agents = agents;
    this.helpers = new HelperPrograms(libexec, run);
    this.options = new AgentOptions(secrets, helpers);
    this.readyAgents = new PrestartedAgents(options, this::launch);
    this.sessions = new IpmiSessions(options);
  }

  /**
   * Reads the metadata of these agents now, to save time when a node fails. Problems are logged.
   */
  public void learn(FenceConfig devices) {
    devices.switches().values().stream()
        .flatMap(List::stream)
        .map(FenceSwitch::agent)
        .distinct()
        .forEach(agent -> {
          try {
            judge(agent, METADATA_LIMIT, new AtomicReference<>());
          } catch (IOException | InvalidInput wrong) {
            LOG.warn("ha/fence.cfg: {}", ErrorText.describe(wrong));
          } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
          }
        });
  }

  /**
   * Prepares for imminent requests to these devices by opening their sessions or pre-starting their
   * agents. Sessions and agents of other devices are closed.
   */
  public void expect(Set<FenceSwitch> devices) {

    devices.stream().filter(this::hasSession).forEach(sessions::begin);
    readyAgents.expect(
        devices.stream()
            .filter(device -> !hasSession(device) && startsSlowly(device))
            .collect(Collectors.toUnmodifiableSet()));
  }

  /** Probes the BMCs among these devices for {@link #whenSilent}, and no others any more. */
  public void probe(Set<FenceSwitch> devices) {
    if (agents.equals(PROGRAMS)) {
      silence.expect(devices);
    }
  }

  /**
   * Calls {@code silent} if the device is a BMC that answers nothing, now or in the next seconds.
   */
  public void whenSilent(FenceSwitch device, Runnable silent) {
    if (agents.equals(PROGRAMS)) {
      silence.watch(device, silent);
    }
  }

  /** Only the behavior of the packaged agents is known. */
  private boolean hasSession(FenceSwitch device) {
    return agents.equals(PROGRAMS) && IpmiSession.standsFor(device);
  }

  /**
   * Python agents use the last "action"; other programs may use the first, and start quickly
   * anyway.
   */
  private boolean startsSlowly(FenceSwitch device) {
    try (InputStream in = Files.newInputStream(program(device.agent()))) {
      return Arrays.equals(in.readNBytes(PYTHON.length), PYTHON);
    } catch (IOException | InvalidInput unusable) {
      return false;
    }
  }

  /** A run in progress; cancelling kills the agent. */
  public interface Running {
    void cancel();
  }

  /**
   * Starts an agent.
   *
   * @param timeout for the whole run, see {@link AgentTimeout}; the agent is killed then, and the
   *     outcome is unknown
   * @param end called exactly once, also when the agent could not be started; after a cancellation
   *     with "unknown"
   */
  public Running start(
      FenceSwitch device, FenceAction action, Duration timeout, Consumer<AgentResult> end) {
    AtomicReference<@Nullable Process> process = new AtomicReference<>();
    CompletableFuture<Void> cancelled = new CompletableFuture<>();
    Thread.ofVirtual()
        .name("fence " + device.name() + " " + action)
        .start(() -> end.accept(run(device, action, timeout, process, cancelled)));
    return () -> {
      cancelled.cancel(true);
      kill(process.get());
    };
  }

  private AgentResult run(
      FenceSwitch device,
      FenceAction action,
      Duration timeout,
      AtomicReference<@Nullable Process> process,
      CompletableFuture<Void> cancelled) {
    long began = System.nanoTime();
    long deadline = began + timeout.toNanos();
    AgentOutcome said = AgentOutcome.UNKNOWN;
    String detail;
    try {
      judge(device.agent(), timeout, process);
      said = hasSession(device) ? sessions.ask(device, action, deadline, cancelled) : said;
      if (said != AgentOutcome.UNKNOWN) {
        detail = "IPMI session: power is " + said.name().toLowerCase(Locale.ROOT);
        return new AgentResult(said, detail, Duration.ofNanos(System.nanoTime() - began));
      }
      if (cancelled.isDone()) {
        throw new CancellationException();
      }
      if (deadline - System.nanoTime() <= 0) {
        throw new IOException(timedOut(device, action, timeout));
      }
      AgentOptions.Prepared prepared = options.prepare(device, action);
      Process ready = readyAgents.take(device, prepared);
      Process agent =
          told(
              ready == null ? launch(device.agent(), prepared.environment()) : ready,
              prepared.input());
      process.set(agent);
      if (cancelled.isDone()) {
        throw new CancellationException();
      }
      AgentOutput output = AgentOutput.of(agent);
      if (agent.waitFor(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
        String text = output.text();
        said = meaning(action, agent.exitValue(), text);
        detail = "exit code " + agent.exitValue() + message(said, text, device);
      } else {
        detail = timedOut(device, action, timeout);
      }
    } catch (IOException | UncheckedIOException | InvalidInput failed) {
      detail = ErrorText.describe(failed);
    } catch (CancellationException | InterruptedException stopped) {
      detail = "cancelled";
    } finally {
      kill(process.get());
      awaitEnd(process.get());
    }
    return new AgentResult(said, detail, Duration.ofNanos(System.nanoTime() - began));
  }

  /**
   * An agent without any output is judged by its exit code alone; for any other agent the exit code
   * does not suffice for "off".
   */
  private static AgentOutcome meaning(FenceAction action, int exitCode, String output) {
    return switch (action) {
      case OFF -> exitCode == 0 ? AgentOutcome.OFF : AgentOutcome.UNKNOWN;
      case ON -> exitCode == 0 ? AgentOutcome.ON : AgentOutcome.UNKNOWN;
      case STATUS ->
          switch (exitCode) {
            case STATUS_ON -> AgentOutcome.ON;
            case STATUS_OFF ->
                output.isBlank() || SAID_OFF.matcher(output).find()
                    ? AgentOutcome.OFF
                    : AgentOutcome.UNKNOWN;
            default -> AgentOutcome.UNKNOWN;
          };
    };
  }

  /**
   * Reads an agent's metadata once.
   *
   * @throws InvalidInput with the reason when its "off" proves nothing, or there is no such agent
   */
  private void judge(String agent, Duration limit, AtomicReference<@Nullable Process> process)
      throws IOException, InterruptedException {
    Path program = program(agent);
    FileTime modified = Files.getLastModifiedTime(program);
    Judged known = judged.get(program);
    if (known == null || !known.modified().equals(modified)) {
      Optional<NoProof> named = NoProof.named(agent);
      known =
          new Judged(
              modified, named.isPresent() ? named : NoProof.in(metadata(agent, limit, process)));
      judged.put(program, known);
    }
    if (known.objection().isPresent()) {
      throw new InvalidInput(known.objection().get().sentence(agent));
    }
  }

  /** Empty for a custom agent without metadata. */
  private String metadata(String agent, Duration limit, AtomicReference<@Nullable Process> process)
      throws IOException, InterruptedException {
    Process asked =
        told(launch(agent, AgentOptions.METADATA.environment()), AgentOptions.METADATA.input());
    process.set(asked);
    AgentOutput output = AgentOutput.of(asked);
    try {
      if (!asked.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
        throw new IOException(
            "fence agent '%s' did not return its metadata within %d ms"
                .formatted(agent, limit.toMillis()));
      }
      return output.text();
    } finally {
      kill(asked);
    }
  }

  private Path program(String agent) {
    Path program = agents.resolve(agent);
    if (!AGENT.matcher(agent).matches() || !Files.isExecutable(program)) {
      throw new InvalidInput(
          Message.of(
              "fence.agent-missing",
              "fence agent '{agent}' not found in {directory}: {remedy}, or correct ha/fence.cfg",
              Quoted.of(agent),
              agents,
              AgentPackages.remedy(agent, OsRelease.read(Path.of("/")))));
    }
    return program;
  }

  private Process launch(String agent, Map<String, String> given) throws IOException {
    Path program = program(agent);
    ProcessBuilder builder =
        new ProcessBuilder(
            agents.equals(PROGRAMS) ? helpers.command(program) : List.of(program.toString()));
    Map<String, String> environment = builder.environment();
    environment.clear();
    environment.putAll(given);
    return builder.redirectErrorStream(true).start();
  }

  private static Process told(Process process, String options) {
    try (var in = process.getOutputStream()) {
      in.write(options.getBytes(StandardCharsets.UTF_8));
    } catch (IOException gone) {
      // An agent may exit without reading its input; its exit code gives the result.
      return process;
    }
    return process;
  }

  private String message(AgentOutcome said, String output, FenceSwitch device) {
    String masked = options.masked(output, device);
    Optional<String> message =
        said == AgentOutcome.UNKNOWN
            ? helpers.missing(device).or(() -> AgentMessage.ofFailure(masked))
            : AgentMessage.ofSuccess(masked);
    return message.map(text -> ": " + text).orElse("");
  }

  private static String timedOut(FenceSwitch device, FenceAction action, Duration timeout) {
    return "%s did not complete '%s' within %d ms: check that the device is reachable"
        .formatted(device.agent(), action.name().toLowerCase(Locale.ROOT), timeout.toMillis());
  }

  /** The next run may need the device's only login. */
  private static void awaitEnd(@Nullable Process process) {
    try {
      var unused = process != null && process.waitFor(KILL_LIMIT);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }

  private static void kill(@Nullable Process process) {
    if (process != null && process.isAlive()) {
      // Kill the agent first: it would proceed to its next step when a child exits.
      List<ProcessHandle> children = process.descendants().toList();
      process.destroyForcibly();
      children.forEach(ProcessHandle::destroyForcibly);
    }
  }
}
