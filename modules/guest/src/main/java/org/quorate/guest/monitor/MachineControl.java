package org.quorate.guest.monitor;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.process.QemuProcess;
import org.quorate.guest.qmp.QmpClient;
import org.quorate.guest.runtime.Workplace;
import org.quorate.model.VmId;
import tools.jackson.databind.JsonNode;

/** A running guest's machine: its buttons, its keyboard, and QEMU's monitor. */
public final class MachineControl {
  private final Workplace at;
  private final Balloons balloons;
  private final PauseTracker standstills;

  public MachineControl(Workplace at, PauseTracker standstills) {
    this.standstills = standstills;
    this.at = at;
    balloons = new Balloons(at);
  }

  /** Presses the guest's reset button. */
  public void reset(VmId vmid, boolean ignoreLock) throws IOException, InterruptedException {
    var unused = command(vmid, ignoreLock, "system_reset", Map.of());
  }

  /** Stops the guest's processors, or lets them go on; its memory stays. */
  public void pause(VmId vmid, boolean paused, boolean ignoreLock)
      throws IOException, InterruptedException {
    try (GuestLocks.Held held = at.lock(vmid)) {
      Workplace.requireUnlocked(vmid, at.config(vmid), ignoreLock);
      at.requireRunning(vmid);
      try (QmpClient qmp = at.qmp(vmid)) {
        boolean asleep = !paused && PauseTracker.state(qmp).equals("suspended");
        qmp.execute(paused ? "stop" : asleep ? "system_wakeup" : "cont", Workplace.QMP_LIMIT);
      }
      standstills.request(vmid, paused);
      refreshState(vmid);
    }
    if (paused) {
      at.blocks(vmid).forgetStill();
    }
  }

  /** So that lists show a change at once. */
  private void refreshState(VmId vmid) throws IOException, InterruptedException {
    Optional<QemuProcess> process = at.process(vmid);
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
  public void divideMemory(int target) throws IOException, InterruptedException {
    balloons.look(target);
  }

  private JsonNode command(VmId vmid, boolean ignoreLock, String command, Map<String, ?> arguments)
      throws IOException, InterruptedException {
    try (GuestLocks.Held held = at.lock(vmid)) {
      Workplace.requireUnlocked(vmid, at.config(vmid), ignoreLock);
      at.requireRunning(vmid);
      try (QmpClient qmp = at.qmp(vmid)) {
        return qmp.execute(command, arguments, Workplace.QMP_LIMIT);
      }
    }
  }
}
