package org.quorate.guest.monitor;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.ConfigStore;
import org.quorate.guest.GuestLocker;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.process.QemuProcess;
import org.quorate.guest.qmp.QmpClient;
import org.quorate.guest.runtime.QemuProcesses;
import org.quorate.model.VmId;
import tools.jackson.databind.JsonNode;

/** A running guest's machine: its buttons, its keyboard, and QEMU's monitor. */
public final class MachineControl {
  private final ConfigStore store;
  private final GuestLocker locker;
  private final QemuProcesses processes;
  private final Balloons balloons;
  private final PauseTracker standstills;

  public MachineControl(
      ConfigStore store,
      GuestLocker locker,
      QemuProcesses processes,
      Balloons balloons,
      PauseTracker standstills) {
    this.standstills = standstills;
    this.store = store;
    this.locker = locker;
    this.processes = processes;
    this.balloons = balloons;
  }

  /** Presses the guest's reset button. */
  public void reset(VmId vmid, boolean ignoreLock) throws IOException, InterruptedException {
    var unused = command(vmid, ignoreLock, "system_reset", Map.of());
  }

  /** Stops the guest's processors, or lets them go on; its memory stays. */
  public void pause(VmId vmid, boolean paused, boolean ignoreLock)
      throws IOException, InterruptedException {
    try (GuestLocks.Held held = locker.lock(vmid)) {
      ConfigLock.requireUnlocked(vmid, store.require(vmid), ignoreLock);
      processes.requireRunning(vmid);
      try (QmpClient qmp = processes.qmp(vmid)) {
        boolean asleep = !paused && PauseTracker.state(qmp).equals("suspended");
        qmp.execute(paused ? "stop" : asleep ? "system_wakeup" : "cont", QemuProcesses.QMP_LIMIT);
      }
      standstills.request(vmid, paused);
      refreshState(vmid);
    }
    if (paused) {
      processes.blocks(vmid).forgetPause();
    }
  }

  /** So that lists show a change at once. */
  private void refreshState(VmId vmid) throws IOException, InterruptedException {
    Optional<QemuProcess> process = processes.find(vmid);
    try {
      if (process.isPresent()) {
        var unused = standstills.ask(vmid, process.get());
      }
    } catch (IOException busy) {
      // The command was carried out, and the next poll shows it.
    }
  }

  /** Presses keys of the guest's keyboard together: {@code ctrl}, {@code alt}, {@code delete}. */
  public void press(VmId vmid, List<String> keys, boolean ignoreLock)
      throws IOException, InterruptedException {
    List<Map<String, String>> codes =
        keys.stream().map(key -> Map.of("type", "qcode", "data", key)).toList();
    var unused = command(vmid, ignoreLock, "send-key", Map.of("keys", codes));
  }

  /** Has QEMU's monitor carry out a line, and gives its answer. */
  public String monitor(VmId vmid, String line) throws IOException, InterruptedException {
    return command(vmid, true, "human-monitor-command", Map.of("command-line", line)).asString();
  }

  /**
   * Has guests with a {@code balloon} give memory up when their host is short of it, and gives it
   * back when there is room.
   *
   * @param target how many percent of the host's memory are to be in use
   */
  public void rebalanceMemory(int target) throws IOException, InterruptedException {
    balloons.look(target);
  }

  private JsonNode command(VmId vmid, boolean ignoreLock, String command, Map<String, ?> arguments)
      throws IOException, InterruptedException {
    try (GuestLocks.Held held = locker.lock(vmid)) {
      ConfigLock.requireUnlocked(vmid, store.require(vmid), ignoreLock);
      processes.requireRunning(vmid);
      try (QmpClient qmp = processes.qmp(vmid)) {
        return qmp.execute(command, arguments, QemuProcesses.QMP_LIMIT);
      }
    }
  }
}
