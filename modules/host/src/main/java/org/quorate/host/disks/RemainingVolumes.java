package org.quorate.host.disks;

import java.util.ArrayList;
import java.util.List;
import org.quorate.model.Message;
import org.quorate.model.Refused;

/** Keeps a volume group or pool from being removed with its volumes. */
final class RemainingVolumes {
  private static final int SHOWN = 3;

  private RemainingVolumes() {}

  /** Refuses if there are any, and names the first. */
  static void requireNone(Message pool, List<String> volumes) {
    if (volumes.isEmpty()) {
      return;
    }
    List<String> shown = new ArrayList<>(volumes.subList(0, Math.min(SHOWN, volumes.size())));
    if (volumes.size() > SHOWN) {
      shown.add("…");
    }
    throw new Refused(
        Message.of(
            "host.disk.volumes-left",
            "{pool} still contains {volumes}: move or remove those volumes first",
            pool,
            shown));
  }
}
