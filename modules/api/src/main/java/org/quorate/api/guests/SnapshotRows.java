package org.quorate.api.guests;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import org.quorate.guest.config.EditableConfig;
import org.quorate.model.GuestType;

/** A guest's snapshots in the shape that clients of Proxmox VE read. */
final class SnapshotRows {
  private SnapshotRows() {}

  /** One row for each snapshot, then the row {@code current} for the present state. */
  static List<Map<String, Object>> of(EditableConfig<?> config, boolean running) {
    List<Map<String, Object>> rows = new ArrayList<>();
    for (String name : config.snapshots()) {
      SortedMap<String, String> values = config.snapshot(name).orElseThrow();
      Map<String, Object> row =
          row(
              name,
              config.file().snapshotDescription(name),
              Optional.ofNullable(values.get("parent")));
      if (config.type() == GuestType.VM) {
        row.put("vmstate", values.containsKey("vmstate") ? 1 : 0);
      }
      String time = values.getOrDefault("snaptime", "");
      if (time.matches("[0-9]{1,18}")) {
        row.put("snaptime", Long.parseLong(time));
      }
      rows.add(row);
    }
    Map<String, Object> now = row("current", "You are here!", config.get("parent"));
    now.put("running", running ? 1 : 0);
    now.put("digest", config.digest());
    rows.add(now);
    return rows;
  }

  private static Map<String, Object> row(String name, String description, Optional<String> parent) {
    Map<String, Object> row = new LinkedHashMap<>();
    row.put("name", name);
    row.put("description", description);
    parent.ifPresent(one -> row.put("parent", one));
    return row;
  }
}
