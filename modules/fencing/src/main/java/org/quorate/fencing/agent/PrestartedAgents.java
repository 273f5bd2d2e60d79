package org.quorate.fencing.agent;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.quorate.fencing.ledger.FenceAction;
import org.quorate.model.InvalidInput;
import org.quorate.model.io.ErrorText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pre-started agents that wait for their options: starting a Python program takes longer than the
 * request that it makes.
 *
 * <p>If this process dies, they read end of input and do nothing: they have no address, and their
 * action so far is "status".
 */
final class PrestartedAgents {
  private static final Logger LOG = LoggerFactory.getLogger(PrestartedAgents.class);

  /** "off" and two read-backs. */
  private static final int FOR_EACH = 3;

  private static final byte[] UNTIL_ASKED = "action=status\n".getBytes(StandardCharsets.US_ASCII);

  /**
   * An agent that waits.
   *
   * @param environment what it was started with; may hold a secret
   */
  private record Ready(Process process, Map<String, String> environment) {}

  /** Starts an agent's program without sending its options. */
  @FunctionalInterface
  interface Launcher {
    Process launch(String agent, Map<String, String> environment) throws IOException;
  }

  private final AgentOptions options;
  private final Launcher launcher;

  /**
   * The unused agents of each expected device; an entry is removed when the device is no longer
   * expected.
   */
  private final Map<FenceSwitch, Deque<Ready>> waiting = new HashMap<>();

  PrestartedAgents(AgentOptions options, Launcher launcher) {
    this.options = options;
    this.launcher = launcher;
  }

  /** Pre-starts agents for these devices, and stops the waiting agents of other devices. */
  synchronized void expect(Set<FenceSwitch> devices) {
    waiting.forEach((device, ready) -> {
      if (!devices.contains(device)) {
        ready.forEach(one -> one.process().destroyForcibly());
      }
    });
    waiting.keySet().retainAll(devices);
    for (FenceSwitch device : devices) {
      if (!waiting.containsKey(device)) {
        waiting.put(device, started(device));
      }
    }
  }

  /** An agent that waits for this device, if there is one. */
  synchronized @Nullable Process take(FenceSwitch device, AgentOptions.Prepared asked) {
    Deque<Ready> its = waiting.getOrDefault(device, new ArrayDeque<>());
    for (Ready ready = its.poll(); ready != null; ready = its.poll()) {
      if (ready.process().isAlive() && ready.environment().equals(asked.environment())) {
        return ready.process();
      }
      ready.process().destroyForcibly();
    }
    return null;
  }

  private Deque<Ready> started(FenceSwitch device) {
    Deque<Ready> ready = new ArrayDeque<>();
    try {
      AgentOptions.Prepared prepared = options.prepare(device, FenceAction.STATUS);
      for (int i = 0; i < FOR_EACH; i++) {
        Process process = launcher.launch(device.agent(), prepared.environment());
        ready.add(new Ready(process, prepared.environment()));
        OutputStream in = process.getOutputStream();
        in.write(UNTIL_ASKED);
        in.flush();
      }
    } catch (IOException | InvalidInput problem) {
      LOG.debug(
          "cannot pre-start a fence agent for {}: {}", device.name(), ErrorText.describe(problem));
    }
    return ready;
  }
}
