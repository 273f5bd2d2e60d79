package org.quorate.cli.pveceph;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.output.DataText;
import org.quorate.cli.output.Units;
import picocli.CommandLine.ParseResult;

/** Ceph's status as text, in the order of {@code ceph -s}. */
final class CephText {
  private CephText() {}

  static int data(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    session.out().println(DataText.of(answer, session.columns()));
    return 0;
  }

  static int health(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    List<?> checks = list(answer);
    if (checks.isEmpty()) {
      session.out().println("Ceph is healthy.");
    }
    for (Object check : checks) {
      Map<?, ?> one = map(check);
      session.out().println(one.get("severity") + ": " + one.get("summary"));
      session.out().println("  " + one.get("remedy"));
    }
    return 0;
  }

  static int pools(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    session
        .out()
        .printf(
            "%-24s %4s %8s %6s %-9s %s%n",
            "Name", "Size", "Min Size", "PG Num", "Autoscale", "Used");
    if (answer instanceof List<?> rows) {
      for (Object row : rows) {
        Map<?, ?> pool = (Map<?, ?>) row;
        session
            .out()
            .printf(
                "%-24s %4s %8s %6s %-9s %s%n",
                pool.get("pool_name"),
                pool.get("size"),
                pool.get("min_size"),
                pool.get("pg_num"),
                pool.get("pg_autoscale_mode"),
                bytes(pool.get("bytes_used")));
      }
    }
    return 0;
  }

  private static String bytes(@Nullable Object count) {
    return count instanceof Number number ? Units.bytes(number.doubleValue()) : "-";
  }

  static int status(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    Map<?, ?> status = map(answer);
    Map<?, ?> health = map(status.get("health"));
    List<String> lines = new ArrayList<>(List.of("  cluster:"));
    lines.add("    id:     " + status.get("fsid"));
    lines.add("    health: " + health.get("status"));
    for (Object check : map(health.get("checks")).values()) {
      lines.add("            " + map(map(check).get("summary")).get("message"));
    }
    lines.addAll(List.of("", "  services:"));
    List<?> quorum = list(status.get("quorum_names"));
    lines.add(
        "    mon: "
            + map(status.get("monmap")).get("num_mons")
            + " daemons, quorum "
            + String.join(",", quorum.stream().map(String::valueOf).toList()));
    Map<?, ?> managers = map(status.get("mgrmap"));
    lines.add(
        "    mgr: "
            + (Boolean.TRUE.equals(managers.get("available")) ? "active" : "none active")
            + ", standbys: "
            + managers.get("num_standbys"));
    Map<?, ?> osds = map(status.get("osdmap"));
    lines.add(
        "    osd: "
            + osds.get("num_osds")
            + " osds: "
            + osds.get("num_up_osds")
            + " up, "
            + osds.get("num_in_osds")
            + " in");
    Map<?, ?> data = map(status.get("pgmap"));
    lines.addAll(List.of("", "  data:"));
    lines.add("    pools:   " + data.get("num_pools") + " pools, " + data.get("num_pgs") + " pgs");
    lines.add(
        "    usage:   "
            + bytes(data.get("bytes_used"))
            + " used, "
            + bytes(data.get("bytes_avail"))
            + " / "
            + bytes(data.get("bytes_total"))
            + " avail");
    for (Object state : list(data.get("pgs_by_state"))) {
      lines.add("    pgs:     " + map(state).get("count") + " " + map(state).get("state_name"));
    }
    lines.forEach(session.out()::println);
    return 0;
  }

  private static Map<?, ?> map(@Nullable Object value) {
    return value instanceof Map<?, ?> map ? map : Map.of();
  }

  private static List<?> list(@Nullable Object value) {
    return value instanceof List<?> list ? list : List.of();
  }
}
