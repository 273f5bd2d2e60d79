package org.quorate.guest.runtime;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.quorate.guest.agent.AgentChannel;
import org.quorate.guest.agent.GuestAgent;
import org.quorate.guest.qemu.RunFiles;
import org.quorate.guest.qmp.QmpClient;
import org.quorate.model.VmId;

/** The program in a guest that speaks for it, as far as one runs there. */
public final class GuestAgents {
  /** Beside the time that the agent has: QEMU answers at once, or hangs. */
  private static final Duration AGENT_LOOK = Duration.ofSeconds(1);

  private final RunFiles runFiles;
  private final QemuProcesses processes;

  public GuestAgents(RunFiles runFiles, QemuProcesses processes) {
    this.runFiles = runFiles;
    this.processes = processes;
  }

  /**
   * Asks the guest's agent for a sign of life.
   *
   * @throws AgentChannel.Busy when somebody else talks with it: then it was not asked
   * @throws IOException when it gives none within the limit
   */
  public void ping(VmId vmid, Duration limit) throws IOException, InterruptedException {
    processes.requireRunning(vmid);
    if (isTaken(vmid)) {
      throw new AgentChannel.Busy();
    }
    GuestAgent.ping(Path.of(runFiles.agent(vmid)), limit);
  }

  /**
   * Has the guest's agent do something.
   *
   * @param command as its protocol names it
   * @return its answer as maps, lists, texts and numbers
   * @throws GuestAgent.CommandRejected when it says no
   * @throws IOException when it does not answer
   */
  public Object ask(VmId vmid, String command, Map<String, ?> arguments, Duration limit)
      throws IOException, InterruptedException {
    processes.requireRunning(vmid);
    if (isTaken(vmid)) {
      throw new AgentChannel.Busy();
    }
    return GuestAgent.ask(Path.of(runFiles.agent(vmid)), command, arguments, limit);
  }

  /** A QEMU that does not tell is asked by way of its agent: then that is silent as well. */
  private boolean isTaken(VmId vmid) throws InterruptedException {
    try (QmpClient qmp = QmpClient.connect(Path.of(runFiles.qmp(vmid)), AGENT_LOOK)) {
      return AgentChannel.isTaken(qmp, AGENT_LOOK);
    } catch (IOException silent) {
      return false;
    }
  }
}
