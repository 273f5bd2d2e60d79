package org.quorate.api.guests;

import java.util.ArrayList;
import java.util.List;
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
   * Refuses a storage or format that the volume would not get.
   *
   * @param volume the one to reassign; empty if the guest has none under that key
   * @return a line for the task's log for each parameter without effect
   */
  public static List<String> check(Call call, Optional<VolumeId> volume) {
    requireUnchanged(call, "storage", volume.map(one -> one.storage().toString()));
    requireUnchanged(call, "format", volume.map(one -> DirectoryLayout.format(one).word()));
    List<String> ignored = new ArrayList<>();
    if (call.flag("delete", false)) {
      ignored.add(noEffect("delete"));
    }
    if (call.integer("bwlimit", 0) != 0) {
      ignored.add(noEffect("bwlimit"));
    }
    return ignored;
  }

  private static void requireUnchanged(Call call, String parameter, Optional<String> present) {
    Optional<String> given = call.optional(parameter);
    if (given.isPresent() && !given.equals(present)) {
      throw ApiException.parameter(
          parameter,
          "A reassigned volume stays on its storage and keeps its format: omit this option.");
    }
  }

  /** A plain line: clients treat a task that ends with warnings as failed. */
  private static String noEffect(String parameter) {
    return "WARN: '" + parameter + "' has no effect: a reassigned volume is renamed, not copied";
  }
}
