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
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.quorate.fencing.ledger.AgentSaid;
import org.quorate.fencing.ledger.FenceAction;

/**
 * One login to a BMC, kept by ipmitool(1), which reads its commands from a pipe. The IPMI agents
 * run that program anew for each question, and log in each time. Every answer here is the BMC's own
 * to that question: after a late one, or one that is not understood, nothing more is asked.
 */
final class IpmiSession implements AutoCloseable {
  /** After this the agent is asked, which has more patience and tells the reason. */
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(1);

  /** Power that is not off by then is waited for by the agent. */
  private static final int LOOKS = 10;

  private static final Duration LOOK_GAP = Duration.ofMillis(100);
  private static final int LINES_MAX = 16;

  /** The agents' options that are ipmitool's. A device with others is left to its agent. */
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
  private final long beganNanos = System.nanoTime();

  /** Set when the answer to the question that began the session was read. */
  private boolean loggedIn;

  /** Set by the first failure, and at its end. */
  private volatile boolean closed;

  /** Whether a session does all that the device's agent would. */
  static boolean standsFor(FenceSwitch device) {
    Map<String, String> options = device.options();
    return AgentOptions.IPMI.contains(device.agent())
        && "1".equals(options.get("lanplus"))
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
        .forEach(
            (key, value) -> {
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
      // As its ordinary end.
    }
    close();
  }

  /** Does what the agent would; unknown when that has to be asked after all. */
  synchronized AgentSaid ask(FenceAction action, BooleanSupplier cancelled)
      throws InterruptedException {
    AgentSaid said = AgentSaid.UNKNOWN;
    try {
      if (!loggedIn) {
        var old = power(answer(beganNanos));
        loggedIn = true;
      }
      AgentSaid now = status();
      said = action == FenceAction.OFF && now == AgentSaid.ON ? switchOff(cancelled) : now;
      return said;
    } catch (IOException failed) {
      return said;
    } finally {
      if (said == AgentSaid.UNKNOWN) {
        abort();
      }
    }
  }

  private AgentSaid switchOff(BooleanSupplier cancelled) throws IOException, InterruptedException {
    if (cancelled.getAsBoolean()) {
      return AgentSaid.UNKNOWN;
    }
    send("off");
    if (answer(System.nanoTime()).startsWith("Chassis Power Control:")) {
      for (int look = 0; look < LOOKS; look++) {
        if (status() == AgentSaid.OFF) {
          return AgentSaid.OFF;
        }
        Thread.sleep(LOOK_GAP);
      }
    }
    return AgentSaid.UNKNOWN;
  }

  private AgentSaid status() throws IOException, InterruptedException {
    send("status");
    return power(answer(System.nanoTime()));
  }

  private static AgentSaid power(String line) throws IOException {
    return switch (line) {
      case "Chassis Power is on" -> AgentSaid.ON;
      case "Chassis Power is off" -> AgentSaid.OFF;
      default -> throw new IOException("no state of its power");
    };
  }

  private void send(String word) throws IOException {
    if (closed || !lines.isEmpty()) {
      throw new IOException("the session is over");
    }
    process.getOutputStream().write(("chassis power " + word + "\n").getBytes(UTF_8));
    process.getOutputStream().flush();
  }

  private String answer(long askedNanos) throws IOException, InterruptedException {
    String line =
        closed
            ? null
            : lines.poll(
                askedNanos + ANSWER_LIMIT.toNanos() - System.nanoTime(), TimeUnit.NANOSECONDS);
    if (line == null) {
      throw new IOException("no answer");
    }
    return line;
  }

  /** Ends it at once, so that no "off" is sent again later. */
  void abort() {
    process.destroyForcibly();
    close();
  }

  /** Has ipmitool log out and end: a BMC has room for few sessions. */
  @Override
  public void close() {
    closed = true;
    var wakes = lines.offer("");
    try {
      process.getOutputStream().close();
    } catch (IOException ended) {
      // It has.
    }
  }
}
