package org.quorate.bench.evacuate;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.quorate.bench.failover.NodeFiles;
import org.quorate.lab.cluster.NodeShell;
import org.quorate.lab.heartbeat.DiskRecord;
import org.quorate.lab.heartbeat.GuestImages;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.process.Waiting;
import org.quorate.lab.report.LabFailure;

/**
 * The HA guests of the first node. Each has a NIC and a disk on shared storage, to which it writes
 * once a second: busier emulated guests would leave no CPU time for migrations.
 */
final class ManagedGuests {
  private static final int FIRST_VMID = 1001;
  private static final Duration LIMIT = Duration.ofMinutes(10);

  /** What a guest has in addition to the memory that it fills. */
  private static final int SYSTEM_MEBIBYTES = 128;

  /** Smaller emulated guests migrate differently; see {@code EmulatedMemory}. */
  private static final int MEBIBYTES_MIN = 256;

  /** Arguments: the memory size, QEMU's arguments, and the guests' ids. */
  private static final String CREATE =
      """
      memory=$1 args=$2
      shift 2
      for id; do
        mkdir -p /mnt/shared/images/$id
        truncate -s 1G /mnt/shared/images/$id/vm-$id-disk-0.raw
        printf -v config '%s\\n' "args: $args" 'cpu: qemu64' "memory: $memory" 'serial0: socket' 'vga: none' \\
          "net0: virtio=02:00:00:00:${id:0:2}:${id:2:2},bridge=vmbr0" \\
          "virtio0: shared:$id/vm-$id-disk-0.raw,size=1G"
        echo -n "$config" >/etc/pve/local/qemu-server/$id.conf
      done
      """;

  private static final String MANAGE =
      """
      mkdir -p /etc/pve/ha
      printf 'vm: %s\\n\\tstate started\\n\\n' "$@" >/etc/pve/ha/resources.new
      mv /etc/pve/ha/resources.new /etc/pve/ha/resources.cfg
      """;

  private static final String AWAIT_MANAGED =
      "until [ $(ha-manager status | grep -c 'started)') = $# ]; do sleep 1; done";

  private static final String RELEASE =
      """
      : >/etc/pve/ha/resources.cfg
      while grep -q '"vm:' /etc/pve/ha/manager_status; do sleep 0.1; done
      """;

  /** More guests that boot at once would starve the daemons. */
  private static final int BOOTING_MAX = 4;

  private final LabPaths paths;
  private final LabNode home;
  private final List<LabNode> others;
  private final List<Integer> ids;

  ManagedGuests(LabPaths paths, List<LabNode> nodes, int count) {
    this.paths = paths;
    this.home = nodes.getFirst();
    this.others = nodes.subList(1, nodes.size());
    this.ids = IntStream.range(FIRST_VMID, FIRST_VMID + count).boxed().toList();
  }

  List<Integer> ids() {
    return ids;
  }

  void boot(int usedMebibytes) {
    String arguments =
        "-kernel %s -initrd %s -append '%s console=ttyS0 quiet panic=1 hb.pause=900 hb.used=%d'"
            .formatted(
                GuestImages.KERNEL, GuestImages.INITRAMFS, GuestImages.FAST_BOOT, usedMebibytes);
    int memory = Math.max(MEBIBYTES_MIN, usedMebibytes + SYSTEM_MEBIBYTES);
    bash(CREATE, ids, Integer.toString(memory), arguments);
    for (int vmid : ids) {
      int earlier = vmid - BOOTING_MAX;
      waiting("the boot of VM " + earlier).until(() -> earlier < FIRST_VMID || writes(earlier) > 0);
      bash(MANAGE, ids.subList(0, ids.indexOf(vmid) + 1));
    }
    awaitWrites();
    bash(AWAIT_MANAGED, ids);
  }

  /** Returns when the last guest runs on another node. */
  void evacuate() {
    run("ha-manager", "crm-command", "node-maintenance", "enable", home.name());
    awaitOn(others);
  }

  /** Returns when the last guest runs on the first node again. */
  void bringBack() {
    run("ha-manager", "crm-command", "node-maintenance", "disable", home.name());
    awaitOn(List.of(home));
  }

  /** Takes the guests out of HA; they keep running. */
  void release() {
    bash(RELEASE, ids);
  }

  private void awaitOn(List<LabNode> nodes) {
    List<NodeFiles> files = nodes.stream().map(node -> NodeFiles.of(paths, node)).toList();
    for (int vmid : ids) {
      waiting("the migration of VM " + vmid)
          .until(() -> files.stream().anyMatch(node -> node.runs(vmid)));
    }
  }

  /** Waits until each guest has written to its disk again; fails if one has been restarted. */
  void awaitWrites() {
    Map<Integer, Long> before = ids.stream().collect(Collectors.toMap(id -> id, this::writes));
    before.forEach(
        (vmid, count) -> waiting("a write of VM " + vmid).until(() -> writes(vmid) > count));
  }

  private long writes(int vmid) {
    Path disk = paths.shared().resolve("images/%d/vm-%d-disk-0.raw".formatted(vmid, vmid));
    try {
      Optional<DiskRecord> newest = DiskRecord.read(disk);
      if (newest.filter(record -> record.bootNumber() > 1).isPresent()) {
        throw new LabFailure("VM " + vmid + " was restarted.");
      }
      return newest.map(DiskRecord::counter).orElse(0L);
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  private Waiting waiting(String subject) {
    return new Waiting(subject, paths.logs(home).toString(), LIMIT);
  }

  private void bash(String script, List<Integer> guests, String... arguments) {
    List<String> argv = new ArrayList<>(List.of("bash", "-ec", script, "bench"));
    argv.addAll(List.of(arguments));
    guests.forEach(vmid -> argv.add(vmid.toString()));
    run(argv.toArray(String[]::new));
  }

  private void run(String... argv) {
    var unused = new NodeShell(paths).command(home, argv).within(LIMIT).check();
  }
}
