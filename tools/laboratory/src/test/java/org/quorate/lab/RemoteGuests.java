package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.quorate.lab.RecordHistory.Acknowledged;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.Site;
import org.quorate.lab.process.Command;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Observes the {@link PortableGuests} in the two clusters of a lab. */
record RemoteGuests(TestLab lab, GuestNetwork network) {
  private static final JsonMapper JSON = new JsonMapper();

  /** One of the two; it has the same ID in both clusters. */
  enum Guest {
    VM(PortableGuests.VM, PortableGuests.VM_NAME, "qm", "qemu-server"),
    CONTAINER(PortableGuests.CONTAINER, PortableGuests.CONTAINER_NAME, "pct", "lxc");

    final String id;
    final String command;
    private final String hostname;
    private final String directory;

    Guest(int id, String hostname, String command, String directory) {
      this.id = Integer.toString(id);
      this.hostname = hostname;
      this.command = command;
      this.directory = directory;
    }
  }

  RecordHistory history(Guest guest) {
    return network.history(guest.hostname);
  }

  /** The ID of the boot that acknowledged the latest record. */
  String boot(Guest guest) {
    return history(guest).last().orElseThrow().boot();
  }

  /** The node of that cluster that has the guest's configuration, if one has. */
  Optional<LabNode> find(Guest guest, Site site) {
    String files = "ls /etc/pve/nodes/*/%s/%s.conf".formatted(guest.directory, guest.id);
    return attempt(new LabNode(1, site), files)
        .out()
        .lines()
        .findFirst()
        .map(file -> lab.node(file.split("/", -1)[4]));
  }

  LabNode node(Guest guest, Site site) {
    return find(guest, site)
        .orElseThrow(() -> new AssertionError(site.cluster() + " has no guest " + guest.id));
  }

  /**
   * Waits until the guest has written a further record on that site and read all of its records
   * back. None may have been lost, and it must not run on the other site.
   */
  void awaitRecords(Guest guest, Site site) {
    RecordHistory history = history(guest);
    long before = history.last().map(Acknowledged::number).orElse(0L);
    String boot = history.last().map(Acknowledged::boot).orElse("");
    lab.waitFor(
        "records of guest %s in the cluster %s".formatted(guest.id, site.cluster()),
        new LabNode(1, site),
        () ->
            history
                .last()
                .filter(last -> last.site() == site)
                .filter(last -> last.verified() > before || !last.boot().equals(boot))
                .isPresent());
    assertThat(history.takeFaults()).as("guest %s", guest.id).isEmpty();
    assertNotRunning(guest, site.other());
  }

  /** The same for both guests. */
  void awaitRecords(Site site) {
    List.of(Guest.values()).forEach(guest -> awaitRecords(guest, site));
  }

  void assertNotRunning(Guest guest, Site site) {
    if (lab.shell.on(new LabNode(1, site))) {
      find(guest, site)
          .ifPresent(node ->
              assertThat(lab.run(node, guest.command, "status", guest.id))
                  .as("guest %s on %s", guest.id, node.name())
                  .contains("stopped"));
    }
  }

  /** Runs a shell line that must succeed, and shows it with its output. */
  String type(LabNode node, String line) {
    StringBuilder printed = new StringBuilder();
    lab.progress.step(
        node.name() + "# " + line, () -> printed.append(lab.run(node, "bash", "-c", line)));
    lab.progress.say(printed.toString().stripTrailing());
    return printed.toString();
  }

  /** Runs a shell line that may fail. */
  Command.Finished attempt(LabNode node, String line) {
    return lab.shell.command(node, "bash", "-c", line).within(lab.limit).run();
  }

  JsonNode json(LabNode node, String line) {
    return JSON.readTree(lab.run(node, "bash", "-c", line + " --output-format json"));
  }
}
