package org.quorate.storage.block;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.quorate.testing.ZfsCases;

/**
 * The host of {@code bin/test-storages}: its volume group {@code node1}, which holds nothing but
 * the thin pool {@code data}, and its ZFS dataset {@code rpool/data}.
 */
public final class RealHost extends RealDevices {
  private static final String DATASET = "rpool/data/";

  /** Removes what another test left. */
  public RealHost() throws IOException {
    for (String name : devices()) {
      boolean gone = name.contains("@") || !devices().contains(name); // with the one before
      if (!gone) {
        run(
            name.startsWith(DATASET)
                ? List.of("zfs", "destroy", "-R", name)
                : List.of("lvremove", "--yes", "node1/" + name));
      }
    }
  }

  @Override
  public List<String> devices() throws IOException {
    String volumes = run(List.of("lvs", "--noheadings", "--options", "lv_name", "node1"));
    String datasets =
        ZfsCases.hasZfs()
            ? run(List.of("zfs", "list", "-H", "-t", "volume,snapshot", "-o", "name"))
            : "";
    return Stream.concat(
            volumes.lines().map(String::strip).filter(name -> !name.equals("data")),
            datasets.lines().filter(name -> name.startsWith(DATASET)))
        .toList();
  }

  @Override
  String address(String name) {
    return (name.startsWith(DATASET) ? "/dev/zvol/" : "/dev/") + name;
  }
}
