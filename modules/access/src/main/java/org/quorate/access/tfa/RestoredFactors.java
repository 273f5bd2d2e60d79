package org.quorate.access.tfa;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.quorate.access.store.Revocations;
import org.quorate.model.Refused;

/** What a restore writes into the files of second factors. */
public final class RestoredFactors {
  /** The factors that were enrolled here. */
  public static final String PATH = SecondFactors.PATH;

  private RestoredFactors() {}

  /** The enabled factors and the unused recovery keys in a text of {@link #PATH}. */
  static Set<String> credentials(String text) {
    Set<String> all = new HashSet<>();
    FactorText.read(Optional.of(text).filter(one -> !one.isEmpty()))
        .forEach((user, factors) -> {
          for (Factor factor : Factor.usable(factors)) {
            if (factor instanceof Factor.Recovery codes) {
              codes.hashes().forEach(hash -> all.add(credential(user, hash)));
            } else {
              all.add(credential(user, factor.id()));
            }
          }
        });
    return all;
  }

  private static String credential(String user, String id) {
    return "factor:" + user + ":" + id;
  }

  /**
   * A user's present factors stay. The saved ones of other users return, unless they were revoked.
   *
   * @param sameCluster whether a user who is missing in an intact file has deleted all factors
   */
  public static String merged(
      String saved,
      Optional<String> present,
      boolean sameCluster,
      Revocations revoked,
      List<String> notes) {
    Map<String, List<Factor>> old = FactorText.read(Optional.of(saved));
    Optional<Map<String, List<Factor>>> intact = present.flatMap(RestoredFactors::intact);
    Map<String, List<Factor>> merged = new TreeMap<>(intact.orElse(Map.of()));
    if (intact.isEmpty() || !sameCluster) {
      old.forEach((user, factors) ->
          merged.putIfAbsent(
              user, factors.stream().flatMap(factor -> remains(user, factor, revoked)).toList()));
    }
    List<String> changed =
        old.keySet().stream()
            .filter(user -> !Objects.equals(old.get(user), merged.get(user)))
            .toList();
    if (!changed.isEmpty()) {
      notes.add(
          "later changes of the second factors of "
              + String.join(", ", changed)
              + " stay in effect");
    }
    return merged.equals(old) ? saved : FactorText.write(merged);
  }

  private static Stream<Factor> remains(String user, Factor factor, Revocations revoked) {
    if (factor instanceof Factor.Recovery(long created, Set<String> hashes)) {
      Set<String> left = new LinkedHashSet<>(hashes);
      left.removeIf(hash -> revoked.has(credential(user, hash)));
      return left.isEmpty() ? Stream.of() : Stream.of(new Factor.Recovery(created, left));
    }
    return factor.enabled() && revoked.has(credential(user, factor.id()))
        ? Stream.of()
        : Stream.of(factor);
  }

  private static Optional<Map<String, List<Factor>>> intact(String text) {
    try {
      return Optional.of(FactorText.read(Optional.of(text)));
    } catch (Refused damaged) {
      return Optional.empty();
    }
  }

  /** Whether this is an intact file about Proxmox VE's factors, which cannot be merged. */
  public static boolean mustStay(String path, String present) {
    return !present.isBlank()
        && (path.equals(FactorOverrides.PATH)
            || (path.equals(ProxmoxFactors.PATH) && ProxmoxFactors.read(present).isPresent()));
  }
}
