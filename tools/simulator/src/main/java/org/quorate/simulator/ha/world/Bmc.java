package org.quorate.simulator.ha.world;

import java.util.function.Consumer;
import org.quorate.fencing.ledger.AgentOutcome;
import org.quorate.fencing.ledger.DeviceCheck;
import org.quorate.fencing.ledger.FenceAction;

/** A host's management controller, which switches the power and reports its state. */
public final class Bmc {
  private static final int ANSWER_MIN_MS = 100;
  private static final int ANSWER_MAX_MS = 600;

  /** How it behaves. */
  public enum Mood {
    WELL,
    /** Answers after its delay. */
    SLOW,
    /** Does not respond. */
    DEAD,
    /** Answers every command with a failure. */
    FAILING,
    /** Falsely acknowledges a power-off, but reports the power state correctly. */
    FICKLE,
    /** Powers the host off, but the host powers on again by itself. */
    BOUNCING,
    /** Reports off without acting. Only the next check detects this. */
    LYING
  }

  private final World world;
  private final SimNode node;
  private final boolean present;
  private Mood mood = Mood.WELL;
  private long slowMs;
  private long backAfterMs = -1;

  /** Whether fence.cfg names this BMC; otherwise it names a switch that always reports off. */
  private boolean configuredRightly = true;

  /** The cluster's record of the configured switch; reset when fence.cfg changes. */
  private DeviceCheck check = DeviceCheck.NEVER;

  Bmc(World world, SimNode node, boolean present) {
    this.world = world;
    this.node = node;
    this.present = present;
  }

  public boolean present() {
    return present;
  }

  public void setMood(Mood next) {
    mood = next;
  }

  /** Changes the node's entry in fence.cfg. */
  public void configure(boolean rightly) {
    configuredRightly = rightly;
    check = DeviceCheck.NEVER;
  }

  DeviceCheck check() {
    return check;
  }

  void record(DeviceCheck next) {
    if (next.state() != check.state()) {
      world.tell(() -> "BMC of " + node.name + " is " + next.state().label());
    }
    check = next;
  }

  /** The response to a device check. */
  AgentOutcome query() {
    return switch (behavior()) {
      case DEAD, FAILING -> AgentOutcome.UNKNOWN;
      case LYING -> AgentOutcome.OFF;
      case WELL, SLOW, FICKLE, BOUNCING -> status();
    };
  }

  private Mood behavior() {
    return configuredRightly ? mood : Mood.LYING;
  }

  public void slowBy(long ms) {
    mood = Mood.SLOW;
    slowMs = ms;
  }

  /** An operator, or the host's power policy, powers the host on this long after a power-off. */
  public void switchOnAfter(long ms) {
    backAfterMs = ms;
  }

  void run(FenceAction action, Consumer<AgentOutcome> answer) {
    long delayMs = world.between(ANSWER_MIN_MS, ANSWER_MAX_MS) + (mood == Mood.SLOW ? slowMs : 0);
    world.schedule.after(delayMs, () -> act(action, answer));
  }

  private void act(FenceAction action, Consumer<AgentOutcome> answer) {
    switch (behavior()) {
      case DEAD -> {}
      case FAILING -> answer.accept(AgentOutcome.UNKNOWN);
      case LYING -> answer.accept(AgentOutcome.OFF);
      case FICKLE -> answer.accept(action == FenceAction.OFF ? AgentOutcome.OFF : status());
      case WELL, SLOW, BOUNCING -> {
        switch (action) {
          case OFF -> {
            world.tell(() -> "BMC switches " + node.name + " off");
            node.powerOff();
            if (mood == Mood.BOUNCING) {
              node.powerOn();
            } else if (backAfterMs >= 0) {
              world.schedule.after(backAfterMs, node::powerOn);
            }
            answer.accept(AgentOutcome.OFF);
          }
          case STATUS, ON -> answer.accept(status());
        }
      }
    }
  }

  private AgentOutcome status() {
    return node.powered() ? AgentOutcome.ON : AgentOutcome.OFF;
  }
}
