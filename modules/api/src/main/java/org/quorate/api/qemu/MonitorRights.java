package org.quorate.api.qemu;

import java.util.Set;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Permission;
import org.quorate.model.Message;

/** Decides who may send which command to QEMU's monitor. Unknown commands are root@pam's. */
final class MonitorRights {
  static final Permission RULE =
      Permission.anyOn(GuestRights.VM, "Sys.Audit", "Sys.Modify")
          .and(
              Permission.guarded(
                  "commands other than `help` and `info` require Sys.Modify; only root@pam may run"
                      + " commands that access the host",
                  MonitorRights::require));

  private static final Set<String> READING = Set.of("?", "help", "info");

  /** Without {@code qemu-io}: its {@code write -s} copies a file of the host into a disk. */
  private static final Set<String> CHANGING =
      Set.of(
          """
          announce_self backup_cancel balloon block_job_cancel block_job_complete block_job_pause
          block_job_resume block_job_set_speed block_resize block_set_io_throttle boot_set c
          calc_dirty_rate cancel_vcpu_dirty_limit chardev-send-break closefd commit cont cpu delvm
          eject exit_preconfig expire_password getfd gpa2hpa gpa2hva gva2gpa i loadvm log
          migrate_cancel migrate_continue migrate_pause migrate_set_capability
          migrate_set_parameter migrate_start_postcopy mouse_button mouse_move mouse_set
          one-insn-per-tb p print q qom-get qom-list quit replay_break replay_delete_break
          replay_seek ringbuf_read ringbuf_write s savevm sendkey set_link set_password
          set_vcpu_dirty_limit snapshot_blkdev_internal snapshot_delete_blkdev_internal stop sum
          sync-profile system_powerdown system_reset system_wakeup trace-event x
          x_colo_lost_heartbeat xp\
          """
              .split("\\s+"));

  private MonitorRights() {}

  private static void require(Call call) {
    String line = call.string("command");
    String command = line.strip().split("[ /]", 2)[0];
    boolean oneLine = line.strip().chars().noneMatch(Character::isISOControl);
    if (!oneLine || (!READING.contains(command) && !CHANGING.contains(command))) {
      throw ApiException.denied(Message.of("guest-request.monitor-root-only", "user != root@pam"));
    }
    if (CHANGING.contains(command)) {
      call.require("/vms/" + call.vmid(), "Sys.Modify");
    }
  }
}
