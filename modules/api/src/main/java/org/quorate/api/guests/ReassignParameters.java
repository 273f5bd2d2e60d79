package org.quorate.api.guests;

import java.util.Optional;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.storage.DirectoryLayout;
import org.quorate.storage.VolumeId;

/**
 * The parameters of a move that clients also send with {@code target-vmid}, which copies nothing.
 */
public final class ReassignParameters {
  private ReassignParameters() {}

  /**
   * Refuses a storage or format that the volume would not get, and reports the parameters without
   * effect.
   *
   * @param volume the one to reassign; empty if the guest has none under that key
   */
  public static void check(Call call, Optional<VolumeId> volume) {
    requireUnchanged(call, "storage", volume.map(one -> one.storage().toString()));
    requireUnchanged(call, "format", volume.map(one -> DirectoryLayout.format(one).word()));
    String reason = "a reassigned volume is renamed, not copied";
    call.ignore("delete", "0", reason);
    call.ignore("bwlimit", "0", reason);
  }

  private static void requireUnchanged(Call call, String parameter, Optional<String> present) {
    if (call.differs(parameter, present.orElse(""))) {
      throw ApiException.parameter(
          parameter,
          "A reassigned volume stays on its storage and keeps its format: omit this option.");
    }
  }
}
