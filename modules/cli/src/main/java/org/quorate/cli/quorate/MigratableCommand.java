package org.quorate.cli.quorate;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.quorate.api.ApiException;
import org.quorate.api.Verb;
import org.quorate.api.guests.MigrationTargets;
import org.quorate.api.guests.MigrationTargets.MigrationReasons;
import org.quorate.api.local.CommandSession;
import org.quorate.api.qemu.MigrationEstimate;
import org.quorate.api.qemu.MigrationEstimate.MigrationTime;
import org.quorate.cli.output.Rows;
import org.quorate.cli.schema.Commands;
import org.quorate.cluster.status.ReportedGuest;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.json.JsonData;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParseResult;

/** {@code quorate migratable}: which guest could run on which node, and why not. */
final class MigratableCommand {
  private static final long MIB = 1 << 20;

  private MigratableCommand() {}

  static CommandSpec spec(CommandSession session) {
    CommandSpec command =
        Commands.command(
            "migratable",
            "Show which guest can be migrated to which node, and what prevents migration to the others.",
            parsed -> run(session, parsed),
            "quorate migratable",
            "quorate migratable 100");
    command.addPositional(
        PositionalParamSpec.builder()
            .index("0")
            .arity("0..1")
            .paramLabel("<vmid>")
            .type(String.class)
            .description("Only this VM or container.")
            .build());
    return command;
  }

  /** One guest and its node's report on the possible targets. */
  private record Row(
      GuestType type,
      String vmid,
      String name,
      String node,
      MigrationTargets answer,
      List<String> localDisks) {
    List<String> allowed() {
      return answer.allowedNodes();
    }

    Map<String, MigrationReasons> refused() {
      return answer.notAllowedNodes();
    }

    Map<String, MigrationReasons> unknown() {
      return Objects.requireNonNullElse(answer.unknownNodes(), Map.of());
    }

    String cell(String other) {
      if (other.equals(node)) {
        return "here";
      }
      boolean certain = refused().containsKey(other) && !unknown().containsKey(other);
      return allowed().contains(other) ? "yes" : certain ? "no" : "?";
    }
  }

  /** The drives of a VM that are not on shared storage. */
  record LocalDrives(@JsonProperty("local_disks") @Nullable List<Drive> drives) {
    record Drive(String drivename, boolean cdrom) {}

    List<String> disks() {
      return drives == null
          ? List.of()
          : drives.stream().filter(drive -> !drive.cdrom()).map(Drive::drivename).toList();
    }
  }

  private static int run(CommandSession session, ParseResult parsed) throws Exception {
    String only = parsed.matchedPositionalValue(0, "");
    List<Row> rows = new ArrayList<>();
    Object all = session.calls().call(Verb.GET, "/cluster/resources", Map.of("type", "vm"));
    for (ReportedGuest guest : JsonData.readList(Rows.of(all), ReportedGuest.class)) {
      if (only.isEmpty() || only.equals(guest.vmid().toString())) {
        rows.add(row(session, guest, only.isEmpty()));
      }
    }
    if (rows.isEmpty()) {
      session.err().println(only.isEmpty() ? "there are no VMs" : "VM " + only + " does not exist");
      return only.isEmpty() ? 0 : 255;
    }
    rows.sort(Comparator.comparingInt(row -> Integer.parseInt(row.vmid())));
    show(session, rows);
    if (!only.isEmpty()
        && rows.getFirst().type() == GuestType.VM
        && rows.getFirst().answer().running()) {
      try {
        forecast(session, rows.getFirst());
      } catch (ApiException unknown) { // a QEMU that is busy
        session.err().println("cannot estimate the migration time: " + unknown.sentence());
      }
    }
    return 0;
  }

  /** In a list, a container whose node is offline hides no other guest. */
  private static Row row(CommandSession session, ReportedGuest guest, boolean inList) {
    GuestType type = guest.type();
    String vmid = guest.vmid().toString();
    String node = guest.node().toString();
    String path = "/nodes/" + node + "/" + type.apiName() + "/" + vmid + "/migrate";
    MigrationTargets answer = new MigrationTargets(false, List.of(), Map.of(), null);
    List<String> localDisks = List.of();
    try {
      Object reported = session.calls().call(Verb.GET, path, Map.of());
      answer = JsonData.read(reported, MigrationTargets.class);
      localDisks = JsonData.read(reported, LocalDrives.class).disks();
    } catch (ApiException unknown) {
      if (type == GuestType.VM || !inList) {
        throw unknown;
      }
      session.err().println("cannot check CT " + vmid + ": " + unknown.sentence());
    }
    return new Row(type, vmid, guest.name(), node, answer, localDisks);
  }

  /** The estimated migration time of a running VM. */
  private static void forecast(CommandSession session, Row row) {
    String path = "/nodes/" + row.node() + "/qemu/" + row.vmid() + "/quorate/migration-forecast";
    MigrationEstimate estimate =
        JsonData.read(session.calls().call(Verb.GET, path, Map.of()), MigrationEstimate.class);
    session
        .out()
        .println(
            "VM "
                + row.vmid()
                + " has a memory dirty rate of "
                + estimate.dirtied() / MIB
                + " MiB/s");
    for (MigrationTime time : estimate.times()) {
      String outcome =
          time.seconds().isPresent()
              ? "migrates within " + time.seconds().getAsLong() + " s"
              : "needs CPU throttling to migrate, which is applied automatically (auto-converge)";
      session.out().println("VM " + row.vmid() + " at " + time.speed() + ": " + outcome);
    }
  }

  private static void show(CommandSession session, List<Row> rows) {
    TreeSet<String> nodes = new TreeSet<>();
    for (Row row : rows) {
      nodes.add(row.node());
      nodes.addAll(row.allowed());
      nodes.addAll(row.refused().keySet());
      nodes.addAll(row.unknown().keySet());
    }
    StringBuilder head = new StringBuilder(String.format("%10s %-20s", "VMID", "NAME"));
    nodes.forEach(node -> head.append(String.format(" %-12s", node)));
    session.out().println(head.toString().stripTrailing());
    for (Row row : rows) {
      StringBuilder line = new StringBuilder(String.format("%10s %-20s", row.vmid(), row.name()));
      nodes.forEach(node -> line.append(String.format(" %-12s", row.cell(node))));
      session.out().println(line.toString().stripTrailing());
    }
    for (Row row : rows) {
      Map<String, MigrationReasons> doubted = new LinkedHashMap<>(row.unknown());
      doubted.keySet().removeIf(row.refused()::containsKey);
      explain(session, row, row.refused(), "cannot migrate to");
      explain(session, row, doubted, "may not be able to migrate to");
      if (row.answer().running() && !row.allowed().isEmpty() && !row.localDisks().isEmpty()) {
        session
            .out()
            .println(
                "VM %s has local disks (%s): add --with-local-disks, unless they are replicated to the target"
                    .formatted(row.vmid(), String.join(", ", row.localDisks())));
      }
    }
  }

  private static void explain(
      CommandSession session, Row row, Map<String, MigrationReasons> nodes, String verdict) {
    nodes.forEach((node, told) -> {
      for (Message reason : told.reasons()) {
        session
            .out()
            .println(
                "%s %s %s %s: %s".formatted(row.type().label(), row.vmid(), verdict, node, reason));
      }
    });
  }
}
