package org.quorate.host.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.quorate.host.command.HostCommands;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.operations.tasks.TaskBody;

/** The systemd units that a cluster node needs: their state, and starting and stopping them. */
public final class ServiceUnits {

  private static final String API = "quorate-api";

  /** Units by the names that clients use; systemd knows the older ones as aliases. */
  private static final Map<String, String> UNITS = new LinkedHashMap<>();

  static {
    List.of(
            "quorate-clusterfs",
            "quorate-ha",
            API,
            "quorate-guests",
            "corosync",
            "corosync-qdevice",
            "chrony",
            "systemd-timesyncd",
            "cron",
            "ssh",
            "multipathd",
            "iscsid")
        .forEach(name -> UNITS.put(name, name));
    UNITS.put("pve-cluster", "quorate-clusterfs");
    UNITS.put("pve-ha-lrm", "quorate-ha");
    UNITS.put("pve-ha-crm", "quorate-ha");
    UNITS.put("pveproxy", API);
    UNITS.put("pvedaemon", API);
    UNITS.put("pvestatd", API);
    UNITS.put("pve-guests", "quorate-guests");
    UNITS.put("sshd", "ssh");
  }

  private final HostCommands host;

  /** Exists only if systemd has booted the host; see sd_booted(3). */
  private final Path systemd;

  public ServiceUnits(Path root, HostCommands host) {
    this.systemd = root.resolve("run/systemd/system");
    this.host = host;
  }

  private static String unit(String service) {
    String name = service.replaceFirst("\\.service$", "");
    String unit = UNITS.get(name);
    if (unit == null) {
      throw Refused.parameter(
          "service",
          Message.of("host.service.unknown", "unknown service '{name}'", Quoted.of(name)));
    }
    return unit;
  }

  /** The installed units; none on a host without systemd. */
  public List<UnitStatus> list() throws IOException, InterruptedException {
    try {
      return show(UNITS.values().stream().distinct().toList()).stream()
          .filter(row -> !"not-found".equals(row.unitState()))
          .toList();
    } catch (IOException failed) {
      if (Files.isDirectory(systemd)) {
        throw failed;
      }
      return List.of();
    }
  }

  public UnitStatus state(String service) throws IOException, InterruptedException {
    return show(List.of(unit(service))).getFirst().requestedAs(service);
  }

  /** systemctl(1): a block of {@code Key=value} for each unit, with an empty line between. */
  private List<UnitStatus> show(List<String> units) throws IOException, InterruptedException {
    List<String> argv =
        new ArrayList<>(
            List.of(
                "systemctl",
                "show",
                "--property=Description,LoadState,ActiveState,SubState,UnitFileState"));
    units.forEach(unit -> argv.add(unit + ".service"));
    String[] blocks = host.run(argv).strip().split("\n\n");
    List<UnitStatus> rows = new ArrayList<>();
    for (int i = 0; i < Math.min(units.size(), blocks.length); i++) {
      Map<String, String> said = new LinkedHashMap<>();
      blocks[i]
          .lines()
          .map(line -> line.split("=", 2))
          .filter(pair -> pair.length == 2)
          .forEach(pair -> said.put(pair[0], pair[1]));
      boolean there = "loaded".equals(said.get("LoadState"));
      rows.add(
          new UnitStatus(
              units.get(i),
              units.get(i),
              said.getOrDefault("Description", ""),
              said.getOrDefault("SubState", "unknown"),
              said.getOrDefault("ActiveState", "unknown"),
              there ? said.getOrDefault("UnitFileState", "unknown") : "not-found"));
    }
    if (rows.size() < units.size()) {
      throw new IOException(
          "systemctl reported only " + rows.size() + " of " + units.size() + " units");
    }
    return rows;
  }

  /** A checked request to start, stop, restart or reload a unit. Nothing has been changed yet. */
  public record Action(String unit, TaskBody work) {}

  /** Prepares {@code systemctl VERB} for a service. */
  public Action prepare(String service, String verb) {
    String unit = unit(service);
    if (unit.equals(API) && !verb.equals("restart") && !verb.equals("reload")) {
      throw new Refused(
          Message.of(
              "host.service.own-daemon",
              "quorate-api cannot be started or stopped through the API: use 'systemctl {verb}' on the host",
              verb));
    }
    String how = unit.equals(API) ? "--no-block" : "--job-mode=replace";
    return new Action(
        unit,
        log -> {
          String said = host.run(List.of("systemctl", how, verb, unit + ".service"));
          said.lines().forEach(log::line);
        });
  }
}
