package org.quorate.fencing.agent;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.quorate.fencing.ledger.AgentOutcome;
import org.quorate.fencing.ledger.FenceAction;
import org.quorate.model.config.Flag;

/**
 * One session with a BMC, held by ipmitool(1), which reads its commands from a pipe. The IPMI
 * agents instead run that program and log in for every request. Every response here belongs to its
 * own request: after a late or unparsable response the session sends nothing more.
 */
final class IpmiSession implements AutoCloseable {
  /** ipmitool repeats a lost request within this time. After it the agent takes over. */
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(3);

  /**
   * Without {@code cipher} ipmitool first requests the cipher suites, which takes 14 s if the BMC
   * ignores the request.
   */
  private static final Duration NEGOTIATION_LIMIT = Duration.ofSeconds(16);

  /**
   * The minimum poll interval during a power change; the interval is a tenth of the elapsed time.
   */
  private static final Duration POLL_GAP_MIN = Duration.ofMillis(100);

  /**
   * ipmitool is killed if it has not logged out by then; it gives up on an unresponsive BMC after
   * 20 s.
   */
  private static final long LOGOUT_LIMIT_SECONDS = 30;

  /** A logout is one request. */
  private static final long LOGOUT_WAIT_MS = 200;

  /** The agents whose default is {@code lanplus=1}. */
  private static final Set<String> LANPLUS =
      Set.of("fence_ipmilanplus", "fence_ilo3", "fence_ilo4", "fence_ilo5");

  private static final int LINES_MAX = 16;

  /**
   * The agent options that map to ipmitool flags. A device with other options is left to its agent.
   */
  private static final Map<String, String> FLAGS =
      Map.of(
          "ip",
          "-H",
          "ipaddr",
          "-H",
          "ipport",
          "-p",
          "username",
          "-U",
          "login",
          "-U",
          "cipher",
          "-C",
          "privlvl",
          "-L",
          "auth",
          "-A");

  private static final Set<String> UNDERSTOOD =
      Set.of("password", "passwd", "password_file", "lanplus", "power_wait");

  private final Process process;
  private final BlockingQueue<String> lines = new ArrayBlockingQueue<>(LINES_MAX);
  private final long loginDeadlineNanos;

  /** Orders sending against {@link #close}, which must not wait for {@link #ask}. */
  private final Object input = new Object();

  /** Set from sending "off" or "on" until the BMC has answered it. */
  private volatile boolean switching;

  /** Set when the response to the session's first request has been read. */
  private boolean loggedIn;

  /** Set by the first failure, and when the session is closed. */
  private volatile boolean closed;

  /** Whether a session can fully replace the device's agent. */
  static boolean standsFor(FenceSwitch device) {
    Map<String, String> options = device.options();
    return HelperPrograms.IPMI.contains(device.agent())
        && Flag.isOn(options.getOrDefault("lanplus", Flag.text(LANPLUS.contains(device.agent()))))
        && "0".equals(options.get("power_wait"))
        && options.containsKey("ip") != options.containsKey("ipaddr")
        && options.keySet().stream()
            .allMatch(key -> FLAGS.containsKey(key) || UNDERSTOOD.contains(key));
  }

  /**
   * Begins to log in, and returns at once.
   *
   * @param environment the agent's, with the password
   */
  IpmiSession(FenceSwitch device, Map<String, String> environment) throws IOException {
    List<String> argv =
        new ArrayList<>(List.of("stdbuf", "-oL", "ipmitool", "-I", "lanplus", "-E"));
    device
        .options()
        .forEach((key, value) -> {
          String flag = FLAGS.get(key);
          if (flag != null) {
            argv.addAll(List.of(flag, value));
          }
        });
    argv.addAll(List.of("exec", "/dev/stdin"));
    ProcessBuilder builder =
        new ProcessBuilder(argv).redirectError(ProcessBuilder.Redirect.DISCARD);
    builder.environment().clear();
    builder.environment().put("IPMI_PASSWORD", "");
    builder.environment().putAll(environment);
    Duration login = device.options().containsKey("cipher") ? ANSWER_LIMIT : NEGOTIATION_LIMIT;
    loginDeadlineNanos = System.nanoTime() + login.toNanos();
    process = builder.start();
    Thread.ofPlatform().daemon().name("ipmi " + device.name()).start(this::read);
    send("status");
  }

  private void read() {
    try (BufferedReader said = process.inputReader(UTF_8)) {
      for (String line = said.readLine(); line != null; line = said.readLine()) {
        if (!lines.offer(line)) {
          break;
        }
      }
    } catch (IOException ended) {
      // Treat it as a normal exit.
    }
    close();
  }

  /**
   * Performs the action as the agent would. After "off" or "on" the BMC is polled for as long as it
   * responds.
   *
   * @param deadlineNanos of {@link System#nanoTime}
   * @return unknown after any failure, which also closes the session
   */
  synchronized AgentOutcome ask(FenceAction action, long deadlineNanos)
      throws InterruptedException {
    AgentOutcome said = AgentOutcome.UNKNOWN;
    try {
      if (!loggedIn) {
        var old =
            power(answer(Duration.ofNanos(loginDeadlineNanos - System.nanoTime()), deadlineNanos));
        loggedIn = true;
      }
      said =
          switch (action) {
            case STATUS -> status(deadlineNanos);
            case OFF -> switchTo(AgentOutcome.OFF, "off", deadlineNanos);
            case ON -> switchTo(AgentOutcome.ON, "on", deadlineNanos);
          };
      return said;
    } catch (IOException failed) {
      return said;
    } finally {
      if (said == AgentOutcome.UNKNOWN) {
        close();
      }
    }
  }

  private AgentOutcome switchTo(AgentOutcome wanted, String word, long deadlineNanos)
      throws IOException, InterruptedException {
    if (status(deadlineNanos) == wanted) {
      return wanted;
    }
    synchronized (input) {
      send(word);
      switching = true;
    }
    if (!answer(ANSWER_LIMIT, deadlineNanos).startsWith("Chassis Power Control:")) {
      return AgentOutcome.UNKNOWN;
    }
    switching = false;
    long began = System.nanoTime();
    while (status(deadlineNanos) != wanted) {
      long now = System.nanoTime();
      long gap = Math.max(POLL_GAP_MIN.toNanos(), (now - began) / 10);
      TimeUnit.NANOSECONDS.sleep(Math.min(gap, deadlineNanos - now));
    }
    return wanted;
  }

  private AgentOutcome status(long deadlineNanos) throws IOException, InterruptedException {
    if (deadlineNanos - System.nanoTime() <= 0) {
      throw new IOException("timed out");
    }
    send("status");
    return power(answer(ANSWER_LIMIT, deadlineNanos));
  }

  private static AgentOutcome power(String line) throws IOException {
    return switch (line) {
      case "Chassis Power is on" -> AgentOutcome.ON;
      case "Chassis Power is off" -> AgentOutcome.OFF;
      default -> throw new IOException("no power state in the response");
    };
  }

  private void send(String word) throws IOException {
    synchronized (input) {
      if (closed || !lines.isEmpty()) {
        throw new IOException("the session is closed");
      }
      process.getOutputStream().write(("chassis power " + word + "\n").getBytes(UTF_8));
      process.getOutputStream().flush();
    }
  }

  private String answer(Duration limit, long deadlineNanos)
      throws IOException, InterruptedException {
    long nanos = Math.min(limit.toNanos(), deadlineNanos - System.nanoTime());
    String line = closed ? null : lines.poll(nanos, TimeUnit.NANOSECONDS);
    if (line == null) {
      throw new IOException("no response");
    }
    return line;
  }

  /** Closes the session once no {@link #ask} is running. */
  synchronized void closeWhenIdle() {
    close();
  }

  /**
   * Makes ipmitool log out and exit, since a BMC has few sessions. It is killed instead while an
   * "off" or "on" is unanswered, because it would resend that command later.
   */
  @Override
  public void close() {
    synchronized (input) {
      if (closed) {
        return;
      }
      closed = true;
      if (switching) {
        process.destroyForcibly();
      }
      var wakes = lines.offer("");
      try {
        process.getOutputStream().close();
      } catch (IOException ended) {
        // ipmitool has ended already.
      }
    }
    CompletableFuture.delayedExecutor(LOGOUT_LIMIT_SECONDS, TimeUnit.SECONDS)
        .execute(process::destroyForcibly);
  }

  /** Waits a moment for the logout of a closed session: the BMC may have only this one. */
  synchronized void awaitLogout() throws InterruptedException {
    var unused = loggedIn && process.waitFor(LOGOUT_WAIT_MS, TimeUnit.MILLISECONDS);
  }
}
