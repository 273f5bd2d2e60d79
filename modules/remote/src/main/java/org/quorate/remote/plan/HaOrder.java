package org.quorate.remote.plan;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.quorate.model.InvalidInput;
import org.quorate.model.VmId;

/** HA's start order and readiness checks. */
public interface HaOrder {
  /**
   * @param seconds of a delay
   * @param shown without secrets
   */
  record Check(Kind kind, int seconds, String shown) {
    /** What it needs. */
    public enum Kind {
      AGENT,
      NETWORK,
      DELAY
    }
  }

  /**
   * @param timeout in seconds; 0 for none
   */
  record Start(Set<VmId> after, List<String> ready, int timeout) {}

  /**
   * @throws InvalidInput naming the valid forms
   */
  Check parse(String check);

  /** What HA's rules and probes, or else {@code startup}, say about those that exist here. */
  Map<VmId, Start> defaults(Set<VmId> guests) throws IOException;
}
