package org.quorate.bench.migrate;

import java.time.Duration;
import org.quorate.lab.cluster.NodeShell;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.report.LabFailure;

/** How long {@code qm list} takes on a node with many guests. */
final class GuestList {
  static final int GUESTS = 200;
  private static final int ROUNDS = 15;
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private static final String MAKE =
      """
      set -e
      for id in $(seq 1001 %d); do
        printf 'name: web%%s\\nmemory: 2048\\ncores: 2\\nscsi0: shared:%%s/vm-%%s-disk-0.raw,size=32G\\n' \
          $id $id $id >/etc/pve/qemu-server/$id.conf
      done
      """
          .formatted(1000 + GUESTS);

  private GuestList() {}

  /** The median in milliseconds, the command's start included. */
  static double measure(NodeShell shell, LabNode on) {
    var made = shell.command(on, "sh", "-c", MAKE).within(LIMIT).check();
    double[] times = new double[ROUNDS];
    for (int round = 0; round < ROUNDS; round++) {
      long began = System.nanoTime();
      String shown = shell.command(on, "qm", "list").within(LIMIT).check();
      times[round] = (System.nanoTime() - began) / 1e6;
      if (shown.lines().count() <= GUESTS) {
        String files = shell.command(on, "ls", "/etc/pve/qemu-server").within(LIMIT).check();
        throw new LabFailure(
            "'qm list' shows "
                + (shown.lines().count() - 1)
                + " of "
                + GUESTS
                + " VMs, and /etc/pve/qemu-server has "
                + files.lines().count()
                + " files: "
                + files.replace('\n', ' '));
      }
    }
    var removed =
        shell.command(on, "sh", "-c", "rm /etc/pve/qemu-server/1*.conf").within(LIMIT).check();
    return Figures.median(times);
  }
}
