package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.function.Executable;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPlan;

/**
 * A VM or container with systemd whose service writes records, and the steps that both types go
 * through. It moves between node1 and node2. Each step is a test, which ends with a check of the
 * data; {@code -Dlab.steps=REGEX} selects some.
 */
final class WritingGuest implements AutoCloseable {

  /** A new process would hide a failed write, so the service is not restarted. */
  private static final String INSTALL =
      """
      mkdir -p /srv/records
      cat >/usr/local/bin/records <<'END'
      %s
      END
      chmod +x /usr/local/bin/records
      cat >/etc/systemd/system/records.service <<'END'
      [Unit]
      After=networking.service
      [Service]
      WorkingDirectory=/srv/records
      ExecStart=/usr/local/bin/records %s %d
      [Install]
      WantedBy=multi-user.target
      END
      systemctl enable --now records
      sync
      """;

  final Acknowledgements acknowledged = new Acknowledgements();

  private final TestLab lab;
  private final LabFaults faults;
  private final LabNode observer;
  private final String tool;
  private final int id;
  private final String service;

  /** Whether the last step failed, so that the guest may be locked or stopped. */
  private boolean failed;

  /** Set when the guest could not be started after a failure; the other steps are skipped. */
  private boolean lost;

  /**
   * @param tool {@code qm} or {@code pct}
   */
  WritingGuest(TestLab lab, String tool, int id) {
    this.lab = lab;
    this.faults = new LabFaults(lab);
    this.observer = lab.node("node3");
    this.tool = tool;
    this.id = id;
    this.service = (tool.equals("qm") ? "vm:" : "ct:") + id;
  }

  /**
   * Starts the writer, and copies it to /mnt/shared.
   *
   * @param enter the command that runs its arguments in the guest
   */
  void install(String writer, String enter) throws IOException {
    String program = Files.readString(Path.of("src/test/resources/org/quorate/lab/debian", writer));
    Files.writeString(lab.paths.shared().resolve(writer), program);
    String script = INSTALL.formatted(program, LabPlan.SWITCH_ADDRESS, Acknowledgements.PORT);
    run(enter + " sh -e <<'SCRIPT'\n" + script + "SCRIPT");
    verify();
  }

  LabNode node() {
    String file = lab.run(observer, "sh", "-c", "echo /etc/pve/nodes/*/*/" + id + ".conf");
    return lab.node(file.split("/", -1)[4]);
  }

  LabNode otherNode() {
    return lab.node(node().name().equals("node1") ? "node2" : "node1");
  }

  /** Runs a script on the guest's node. */
  String run(String script) {
    return lab.run(node(), "bash", "-o", "pipefail", "-ec", script);
  }

  /** Waits until a script succeeds on the guest's node. */
  void await(String script) {
    run("until " + script + "; do [ $SECONDS -lt 700 ]; sleep 1; done");
  }

  /** A step that the writer's process survives. */
  DynamicTest liveStep(String name, Executable action) {
    return test(
        name,
        () -> {
          String process = acknowledged.run();
          action.execute();
          verify();
          assertThat(acknowledged.run()).as("the writer's process").isEqualTo(process);
        });
  }

  DynamicTest step(String name, Executable action) {
    return test(
        name,
        () -> {
          action.execute();
          verify();
        });
  }

  /** A step whose action calls {@link #verify} itself. */
  DynamicTest test(String name, Executable action) {
    return lab.step(
        tool,
        name,
        () -> !lost,
        () -> {
          try {
            startAfterFailure();
            action.execute();
          } catch (Exception | AssertionError failure) {
            failed = true;
            throw failure;
          }
        });
  }

  private void startAfterFailure() {
    if (failed) {
      lost = true;
      lab.plan.nodes().stream().filter(node -> !lab.shell.on(node)).forEach(faults::rejoin);
      run("%1$s unlock %2$d || true; %1$s start %2$d || true".formatted(tool, id));
      awaitCheck();
      lost = false;
      failed = false;
    }
  }

  /** The guest writes, and reads back every record that it has acknowledged. */
  void verify() {
    awaitCheck();
    assertThat(acknowledged.takeFaults()).as("lost or damaged data").isEmpty();
  }

  private void awaitCheck() {
    acknowledged.requestCheck();
    lab.waitFor("the guest to check its data", node(), acknowledged::isChecked);
  }

  /** The range in which the last record of a point-in-time copy must be. */
  record Span(long from, long to) {
    void assertContains(String lastRecord) {
      assertThat(Long.parseLong(lastRecord.strip()))
          .as("the last record of the copy")
          .isBetween(from, to);
    }
  }

  /** Runs a script that makes a point-in-time copy. It must not fall back to a weaker method. */
  Span copy(String script) {
    long from = acknowledged.last();
    assertThat(run("exec 2>&1; " + script)).doesNotContain("WARN");
    verify();
    Span span = new Span(from, acknowledged.last());
    verify(); // from here on, the guest has records that the copy must not have
    return span;
  }

  /** Makes the only backup in /mnt/shared/dump. */
  Span backUp(String options) {
    return copy("rm -f /mnt/shared/dump/*; vzdump %d --storage shared %s".formatted(id, options));
  }

  /** A VM's file system was frozen or unmounted, so it must be consistent without its journal. */
  String lastRecordOnDisk(int vmid) {
    return run(
        """
        cd $(mktemp -d)
        trap "rm -r $PWD" EXIT
        qemu-img convert -O raw $(pvesm path $(qm config %d | grep -oP '^scsi0: \\K[^,]+')) disk
        partition='disk?offset=1048576'
        debugfs -R features "$partition" | grep -v needs_recovery >&2
        e2fsck -fn "$partition" >&2
        debugfs -R 'rdump /srv/records .' "$partition" >&2
        env -C records python3 /mnt/shared/records.py
        """
            .formatted(vmid));
  }

  void migrate(String options) {
    LabNode target = otherNode();
    run("%s migrate %d %s %s".formatted(tool, id, target.name(), options));
    assertThat(node()).isEqualTo(target);
  }

  /** Kills quorate-api during a command, once a shell condition holds, and awaits the recovery. */
  void interrupt(String command, String condition) {
    run(
        """
        read -r daemon </run/lab/quorate-api.pid
        %s &
        until %s; do kill -0 $!; done
        kill -KILL $daemon
        wait
        """
            .formatted(command, condition));
    await("%s status %d".formatted(tool, id));
    await("! find /{run,var/lib}/quorate/operations -name '*.json' | grep .");
  }

  /** Adds a replication job that does not run again by itself, and waits for its first sync. */
  void replicate() {
    run(
        "pvesr create-local-job %1$d-0 %2$s --schedule '2099-01-01 00:00'; pvesr schedule-now %1$d-0"
            .formatted(id, otherNode().name()));
    await(
        "pvesh get /nodes/localhost/replication --output-format json | grep '\"last_sync\":[1-9]'");
  }

  /** Puts the guest under HA, unless it is. */
  void manage() {
    run("ha-manager config | grep %1$s || ha-manager add %1$s".formatted(service));
    awaitStartedOn(node().name());
  }

  void maintenance() {
    manage();
    String home = node().name();
    String other = otherNode().name();
    run("ha-manager crm-command node-maintenance enable " + home);
    try {
      awaitStartedOn(other);
      verify();
    } finally {
      run("ha-manager crm-command node-maintenance disable " + home);
    }
    awaitStartedOn(home);
  }

  /** The replica lacks the latest records when the node begins to shut down. */
  void powerOffNode() {
    manage();
    verify();
    LabNode home = node();
    String other = otherNode().name();
    run("systemctl poweroff --no-block");
    lab.waitFor(home.name() + " to be off", home, () -> !lab.shell.on(home));
    awaitStartedOn(other);
    verify();
    faults.rejoin(home);
  }

  /**
   * @param nodes a regular expression
   */
  void awaitStartedOn(String nodes) {
    Pattern started = Pattern.compile(service + " \\(" + nodes + ", started\\)");
    lab.waitFor(
        service + " on " + nodes,
        observer,
        () ->
            started
                .matcher(lab.shell.command(observer, "ha-manager", "status").run().out())
                .find());
  }

  @Override
  public void close() {
    acknowledged.close();
  }
}
