package org.quorate.vm.lifecycle;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.quorate.blocks.qmp.QmpClient;
import org.quorate.guest.ClusterClaims;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.vm.agent.AgentChannel;
import org.quorate.vm.agent.GuestAgent;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.files.VmConfigStore;
import org.quorate.vm.monitor.PauseState;
import org.quorate.vm.monitor.PauseTracker;
import org.quorate.vm.monitor.VmStatusReader;
import org.quorate.vm.qemu.RunFiles;
import org.quorate.vm.runtime.MigrationRecords;
import org.quorate.vm.runtime.QemuProcesses;

/**
 * Asks a guest's operating system to shut down: through the guest agent if it responds, since
 * desktops and Windows often ignore the ACPI power button, and otherwise through that button.
 */
record ShutdownRequest(
    VmConfigStore store,
    RunFiles runFiles,
    QemuProcesses processes,
    MigrationRecords migrationRecords,
    ClusterClaims claims,
    VmId vmid,
    Progress progress) {
  /** The timeout for the agent to respond or refuse; success has no response. */
  private static final Duration AGENT_LIMIT = Duration.ofSeconds(3);

  /**
   * Call with the guest's lock held.
   *
   * @return why the guest cannot react; empty if it was asked
   * @throws IOException if QEMU does not take commands
   */
  Optional<String> send() throws IOException, InterruptedException {
    Optional<VmConfig> config = store.readToStop(vmid);
    boolean agent;
    try (QmpClient qmp = processes.qmp(vmid)) {
      String state = PauseTracker.state(qmp);
      if (PauseState.DEAD.contains(state)) {
        return Optional.of(PauseState.of(vmid, state).reason().text());
      }
      // A lock or a migration may be the reason for the pause, and then it must last.
      boolean ours =
          config.filter(c -> c.get("lock").isEmpty()).isPresent() && !migrationRecords.has(vmid);
      if (state.equals("suspended") || (state.equals("paused") && ours)) {
        Optional<String> refusal = claims.whyNotResumed(vmid);
        if (refusal.isPresent()) {
          return refusal;
        }
        progress.line("VM " + vmid + " is " + state + ": resuming it, so that it can shut down");
        qmp.execute(state.equals("paused") ? "cont" : "system_wakeup", QemuProcesses.QMP_LIMIT);
        Files.deleteIfExists(processes.pauseMark(vmid));
      }
      agent =
          config.map(VmStatusReader::agent).orElse(true)
              && Files.exists(Path.of(runFiles.agent(vmid)))
              && !AgentChannel.isTaken(qmp, QemuProcesses.QMP_LIMIT);
    }
    if (!agent || !throughAgent()) {
      try (QmpClient qmp = processes.qmp(vmid)) {
        qmp.execute("system_powerdown", QemuProcesses.QMP_LIMIT);
      }
    }
    return Optional.empty();
  }

  private boolean throughAgent() {
    try {
      GuestAgent.shutdown(Path.of(runFiles.agent(vmid)), AGENT_LIMIT);
      progress.line("shutdown requested through the guest agent");
      return true;
    } catch (IOException failed) {
      progress.line(
          "guest agent shutdown failed, falling back to ACPI: " + ErrorText.describe(failed));
      return false;
    }
  }
}
