package org.quorate.simulator.scenario;

import java.util.Set;
import java.util.regex.Pattern;

/**
 * The recordings of Proxmox VE that Quorate must not follow. In each, a service is recovered from
 * an offline node whose LRM has never seen it, so that the guest may still run there.
 */
public final class IntendedDifferences {
  public static final String REASON = "it recovers a guest that no lease covers";

  public static final Set<String> RECORDINGS =
      Set.of(
          "service-ignore2",
          "fuzz0030",
          "fuzz0048",
          "fuzz0063",
          "fuzz0065",
          "fuzz0085",
          "fuzz0097",
          "fuzz0103",
          "fuzz0114",
          "fuzz0215",
          "fuzz0298",
          "fuzz0301",
          "fuzz0368",
          "fuzz0371",
          "fuzz0373",
          "fuzz0378",
          "fuzz5003",
          "fuzz5037",
          "fuzz5049",
          "fuzz5057",
          "fuzz5063",
          "fuzz5085",
          "fuzz5157",
          "fuzz5183",
          "fuzz5218");

  private static final Pattern FENCE =
      Pattern.compile("event \\d+: expected \\d+ crm \\S+ service_state .* to=fence");

  private IntendedDifferences() {}

  /** Whether this is such a recording, and everything agrees until that decision. */
  public static boolean explain(String scenario, Agreement agreement) {
    return RECORDINGS.contains(scenario)
        && !agreement.differences().isEmpty()
        && FENCE.matcher(agreement.differences().getFirst()).matches();
  }
}
