package org.quorate.ha.fencing.driver;

import java.time.Duration;
import java.util.function.Consumer;
import org.quorate.fencing.agent.AgentResult;
import org.quorate.fencing.agent.AgentRunner;
import org.quorate.fencing.agent.FenceSwitch;
import org.quorate.fencing.ledger.FenceAction;

/** For tests of storage fencing, in which no agent may run. */
public class NobodyFenced implements Agents {
  @Override
  public AgentRunner.Running start(
      FenceSwitch device, FenceAction action, Duration limit, Consumer<AgentResult> end) {
    throw new IllegalStateException("nobody is fenced here");
  }
}
