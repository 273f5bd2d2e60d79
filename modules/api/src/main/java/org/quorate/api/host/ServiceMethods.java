package org.quorate.api.host;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Verb;
import org.quorate.model.Quoted;

/** {@code /nodes/{node}/services}: the units that a cluster's node needs. */
public final class ServiceMethods implements MethodSet {
  private static final String ALL = "/nodes/{node}/services";
  private static final String ONE = ALL + "/{service}";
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

  public ServiceMethods(HostCommands host) {
    this.host = host;
  }

  @Override
  public List<Method> methods() {
    List<Method> methods = new ArrayList<>();
    methods.add(get(ALL, "The services that a node of a cluster needs.", call -> list()));
    methods.add(
        get(
            ONE,
            "What there is under a service.",
            call ->
                Stream.of("reload", "restart", "start", "state", "stop")
                    .map(name -> Map.of("name", name, "subdir", name))
                    .toList()));
    methods.add(get(ONE + "/state", "A service's state.", call -> state(call)));
    for (String verb : List.of("start", "stop", "restart", "reload")) {
      methods.add(
          new Method(
              Verb.POST,
              ONE + "/" + verb,
              verb.substring(0, 1).toUpperCase(java.util.Locale.ROOT)
                  + verb.substring(1)
                  + " a service.",
              Parameters.none(),
              Permission.on("/nodes/{node}", "Sys.Modify"),
              call -> act(call, verb)));
    }
    return methods;
  }

  private static Method get(String path, String description, org.quorate.api.Handler handler) {
    return new Method(
        Verb.GET,
        path,
        description,
        Parameters.none(),
        Permission.on("/nodes/{node}", "Sys.Audit"),
        handler);
  }

  private static String unit(Call call) {
    String name = call.path("service").replaceFirst("\\.service$", "");
    String unit = UNITS.get(name);
    if (unit == null) {
      throw ApiException.parameter("service", "there is no service '" + Quoted.of(name) + "' here");
    }
    return unit;
  }

  private Object list() throws IOException, InterruptedException {
    return show(UNITS.values().stream().distinct().toList()).stream()
        .filter(row -> !"not-found".equals(row.get("unit-state")))
        .toList();
  }

  private Object state(Call call) throws IOException, InterruptedException {
    Map<String, Object> row = show(List.of(unit(call))).getFirst();
    row.put("service", call.path("service"));
    return row;
  }

  /** systemctl(1): a block of {@code Key=value} for each unit, with an empty line between. */
  private List<Map<String, Object>> show(List<String> units)
      throws IOException, InterruptedException {
    List<String> argv =
        new ArrayList<>(
            List.of(
                "systemctl",
                "show",
                "--property=Description,LoadState,ActiveState,SubState,UnitFileState"));
    units.forEach(unit -> argv.add(unit + ".service"));
    String[] blocks = host.run(argv).strip().split("\n\n");
    List<Map<String, Object>> rows = new ArrayList<>();
    for (int i = 0; i < Math.min(units.size(), blocks.length); i++) {
      Map<String, String> said = new LinkedHashMap<>();
      blocks[i]
          .lines()
          .map(line -> line.split("=", 2))
          .filter(pair -> pair.length == 2)
          .forEach(pair -> said.put(pair[0], pair[1]));
      boolean there = "loaded".equals(said.get("LoadState"));
      Map<String, Object> row = new LinkedHashMap<>();
      row.put("service", units.get(i));
      row.put("name", units.get(i));
      row.put("desc", said.getOrDefault("Description", ""));
      row.put("state", said.getOrDefault("SubState", "unknown"));
      row.put("active-state", said.getOrDefault("ActiveState", "unknown"));
      row.put("unit-state", there ? said.getOrDefault("UnitFileState", "unknown") : "not-found");
      rows.add(row);
    }
    if (rows.size() < units.size()) {
      throw new IOException("systemctl told of " + rows.size() + " units of " + units.size());
    }
    return rows;
  }

  private Object act(Call call, String verb) {
    String unit = unit(call);
    if (unit.equals(API) && !verb.equals("restart") && !verb.equals("reload")) {
      throw ApiException.failed(
          "quorate-api answers this call itself: use 'systemctl " + verb + "' on the host");
    }
    String how = unit.equals(API) ? "--no-block" : "--job-mode=replace";
    return call.tasks()
        .start(
            "srv" + verb,
            unit,
            call.user(),
            log -> {
              String said = host.run(List.of("systemctl", how, verb, unit + ".service"));
              said.lines().forEach(log::line);
            })
        .toString();
  }
}
