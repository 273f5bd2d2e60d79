package org.quorate.api.guests;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.quorate.guest.MigrationVerdict;
import org.quorate.model.NodeName;

/**
 * The nodes in the answer about a guest's migration, sorted by their verdicts. A node that does not
 * answer is both refused and unknown.
 */
public record MigrationTargets(
    List<String> allowed, Map<String, Object> refused, Map<String, Object> unknown) {
  /** The checks of one guest. */
  public interface Forecast {
    MigrationVerdict of(NodeName target) throws IOException;
  }

  /**
   * @param only the one node to check, if the caller named one
   */
  public static MigrationTargets of(
      Collection<NodeName> nodes, Optional<String> only, Forecast forecast) throws IOException {
    List<String> allowed = new ArrayList<>();
    Map<String, Object> refused = new TreeMap<>();
    Map<String, Object> unknown = new TreeMap<>();
    for (NodeName node : nodes) {
      if (only.map(node.value()::equals).orElse(true)) {
        MigrationVerdict verdict = forecast.of(node);
        if (!verdict.refusals().isEmpty()) {
          refused.put(node.value(), Map.of("reasons", verdict.refusals()));
        } else if (verdict.unknown().isEmpty()) {
          allowed.add(node.value());
        }
        if (verdict.isUncertain()) {
          unknown.put(node.value(), Map.of("reasons", verdict.unknown()));
        }
      }
    }
    return new MigrationTargets(allowed, refused, unknown);
  }
}
