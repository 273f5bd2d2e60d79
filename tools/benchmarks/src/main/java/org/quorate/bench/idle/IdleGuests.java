package org.quorate.bench.idle;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.quorate.lab.cluster.NodeShell;
import org.quorate.lab.demo.HeartbeatContainer;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.plan.LabPlan;
import org.quorate.lab.process.Waiting;
import org.quorate.lab.report.LabFailure;

/** Fills the HA master of a lab with running HA guests that use no CPU time, and a stopped one. */
final class IdleGuests {
  static final int RUNNING = 100;

  private static final int STOPPED_VMID = 1000;
  private static final int FIRST_VMID = 1001;
  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final Pattern MASTER = Pattern.compile("\"master_node\" *: *\"([^\"]+)\"");

  /** Arguments: the IDs. The boot sector disables interrupts, stops the timer and halts. */
  private static final String CREATE_VMS =
      """
      for id; do
        disk=/mnt/shared/images/$id/vm-$id-disk-0.raw
        mkdir -p ${disk%/*}
        printf '\\xfa\\xb0\\x30\\xe6\\x43\\xe6\\x40\\xe6\\x40\\xf4\\xeb\\xfd%498s\\x55\\xaa' '' >$disk
        truncate -s 1G $disk
        printf -v config '%s\\n' 'boot: order=virtio0' 'cpu: qemu64' 'memory: 64' "name: vm$id" \\
          "net0: virtio=02:00:00:00:${id:0:2}:${id:2:2},bridge=vmbr0" 'tablet: 0' 'vga: none' \\
          "virtio0: shared:$id/vm-$id-disk-0.raw,size=1G"
        echo -n "$config" >/etc/pve/local/qemu-server/$id.conf
      done
      """;

  private static final String CREATE_CONTAINERS =
      """
      for id; do
        pct create $id %s --memory 64 --rootfs shared:0.25 --net0 name=eth0,bridge=vmbr0
      done
      """;

  private static final String MANAGE =
      """
      cd /etc/pve/ha
      { cat resources.cfg; for id; do printf '\\n%s: %%s\\n\\tstate started\\n' $id; done; } >/tmp/resources
      cp /tmp/resources resources.new
      mv resources.new resources.cfg
      """;

  /** Arguments: the VMs. Sends the requests of a console that opens each, four at a time. */
  private static final String BROWSE =
      """
      secret=$(pveum user token add root@pam bench --privsep 0 --output-format json |
        grep -oE '[0-9a-f-]{36}')
      {
        echo "header = \\"Authorization: PVEAPIToken=root@pam!bench=$secret\\""
        for id; do
          for path in cluster/{resources,tasks,ha/status/current} \\
            nodes/$HOSTNAME/qemu/$id/{config,status/current,'rrddata?timeframe=hour'}; do
            echo "url = https://127.0.0.1:8006/api2/json/$path"
          done
        done
      } | curl -ksSf --fail-early --parallel --parallel-max 4 --config - >/dev/null
      """;

  private final LabPlan plan;
  private final LabPaths paths;
  private final List<Integer> vms;
  private final List<Integer> containers;

  IdleGuests(LabPlan plan, LabPaths paths, int containers) {
    this.plan = plan;
    this.paths = paths;
    List<Integer> all = IntStream.range(FIRST_VMID, FIRST_VMID + RUNNING).boxed().toList();
    this.containers = all.subList(0, containers);
    this.vms = all.subList(containers, RUNNING);
  }

  /**
   * Returns the HA master, when it runs all guests. It is the first node, which also runs the
   * health checks.
   */
  LabNode start() {
    LabNode master = plan.nodes().getFirst();
    List<LabNode> others = plan.nodes().subList(1, plan.size());
    others.forEach(node -> bash(node, "systemctl stop quorate-ha", List.of()));
    bash(master, CREATE_VMS + "ha-manager add vm:$1 --state stopped", List.of(STOPPED_VMID));
    waiting("an HA master", master).until(() -> master().equals(Optional.of(master)));
    others.forEach(node -> bash(node, "systemctl start quorate-ha", List.of()));
    bash(master, CREATE_VMS, vms);
    String template = HeartbeatContainer.provideTemplate(paths, master, "busybox");
    bash(master, CREATE_CONTAINERS.formatted(template), containers);
    bash(master, MANAGE.formatted("ct"), containers);
    bash(master, MANAGE.formatted("vm"), vms);
    waiting("the start of all guests", master).until(() -> starts(master) >= RUNNING);
    return master;
  }

  void browse(LabNode node) {
    bash(node, BROWSE, vms);
  }

  /** Fails unless the node is still the master, and runs the guests that it started. */
  void requireUndisturbed(LabNode node) {
    String lists = bash(node, "qm list; pct list", List.of());
    if (!master().equals(Optional.of(node))
        || starts(node) != RUNNING
        || lists.lines().filter(line -> line.contains(" running ")).count() != RUNNING) {
      throw new LabFailure(
          "The results are invalid: the HA master or a guest has changed. The guests:\n" + lists);
    }
  }

  private long starts(LabNode node) {
    String count = "grep -cE ':(qm|vz)start:.* OK$' </var/log/pve/tasks/index || :";
    return Long.parseLong("0" + bash(node, count, List.of()).strip());
  }

  private Optional<LabNode> master() {
    Matcher found =
        MASTER.matcher(
            bash(plan.nodes().getFirst(), "cat /etc/pve/ha/manager_status || :", List.of()));
    String name = found.find() ? found.group(1) : "";
    return plan.nodes().stream().filter(node -> node.name().equals(name)).findFirst();
  }

  private Waiting waiting(String subject, LabNode node) {
    return new Waiting(subject, paths.logs(node).toString(), LIMIT);
  }

  private String bash(LabNode node, String script, List<Integer> guests) {
    List<String> argv = new ArrayList<>(List.of("bash", "-ec", script, "bench"));
    guests.forEach(vmid -> argv.add(vmid.toString()));
    return new NodeShell(paths).command(node, argv.toArray(String[]::new)).within(LIMIT).check();
  }
}
