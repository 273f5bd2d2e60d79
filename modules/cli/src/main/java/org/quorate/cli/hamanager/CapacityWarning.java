package org.quorate.cli.hamanager;

import java.util.List;
import java.util.Map;
import org.quorate.api.ApiException;
import org.quorate.api.Verb;
import org.quorate.api.local.CommandSession;
import org.quorate.ha.manage.live.CapacityReport;
import org.quorate.ha.manage.report.PlacementReport;
import org.quorate.model.io.ErrorText;
import org.quorate.model.json.JsonData;

/**
 * Warns if a guest that is requested to run cannot fail over, or exceeds the reserved failover
 * capacity.
 */
final class CapacityWarning {
  private CapacityWarning() {}

  /** Makes the call, then checks the capacity. The call alone determines the exit code. */
  static int after(CommandSession session, Verb verb, String path, Map<String, String> given)
      throws Exception {
    session.calls().call(verb, path, given);
    if (verb == Verb.POST) {
      warnOfNoFailover(session, given.getOrDefault("sid", ""));
    }
    if (!starts(verb, given)) {
      return 0;
    }
    try {
      Object answer = session.calls().call(Verb.GET, "/cluster/ha/quorate/capacity", Map.of());
      CapacityReport capacity = JsonData.read(answer, CapacityReport.class);
      if (capacity != null && !capacity.kept()) {
        session.err().println("warning: " + capacity.text());
      }
    } catch (ApiException unknown) {
      return 0; // the guest was added regardless
    }
    return 0;
  }

  private static void warnOfNoFailover(CommandSession session, String sid) {
    try {
      PlacementReport why =
          JsonData.read(
              session.calls().call(Verb.GET, "/cluster/ha/quorate/why/" + sid, Map.of()),
              PlacementReport.class);
      if (why != null && why.noFailover() != null) {
        session.err().println("warning: " + why.sid() + " cannot fail over: " + why.noFailover());
      }
    } catch (ApiException unknown) {
      session
          .err()
          .println(
              "warning: cannot determine whether "
                  + sid
                  + " can fail over: "
                  + ErrorText.describe(unknown));
    }
  }

  /** Whether the requested state is "started", which is the default. */
  private static boolean starts(Verb verb, Map<String, String> given) {
    boolean isDefault =
        verb == Verb.POST
            || List.of(given.getOrDefault("delete", "").split("[,; ]+")).contains("state");
    String state = given.getOrDefault("state", isDefault ? "started" : "");
    return state.equals("started") || state.equals("enabled");
  }
}
