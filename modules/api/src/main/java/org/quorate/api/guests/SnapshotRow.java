package org.quorate.api.guests;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import org.quorate.guest.config.EditableConfig;
import org.quorate.model.GuestType;

/**
 * A snapshot, or the guest's present state under the name {@code current}.
 *
 * @param vmstate whether a VM's snapshot includes its RAM
 * @param snaptime in seconds since 1970
 * @param running like the digest, only for the present state
 */
public record SnapshotRow(
    String name,
    String description,
    Optional<String> parent,
    @Nullable Boolean vmstate,
    @Nullable Long snaptime,
    @Nullable Boolean running,
    @Nullable String digest) {
  static List<SnapshotRow> of(EditableConfig<?> config, boolean running) {
    List<SnapshotRow> rows = new ArrayList<>();
    for (String name : config.snapshots()) {
      SortedMap<String, String> values = config.snapshot(name).orElseThrow();
      String time = values.getOrDefault("snaptime", "");
      rows.add(
          new SnapshotRow(
              name,
              config.file().snapshotDescription(name),
              Optional.ofNullable(values.get("parent")),
              config.type() == GuestType.VM ? values.containsKey("vmstate") : null,
              time.matches("[0-9]{1,18}") ? Long.valueOf(time) : null,
              null,
              null));
    }
    rows.add(
        new SnapshotRow(
            "current",
            "You are here!",
            config.get("parent"),
            null,
            null,
            running,
            config.digest()));
    return rows;
  }
}
