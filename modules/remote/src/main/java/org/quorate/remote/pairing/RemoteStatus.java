package org.quorate.remote.pairing;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.quorate.model.config.SectionConfig;
import org.quorate.tree.Tree;

/**
 * The state of the link to a remote.
 *
 * @param sends whether this cluster calls the remote; only then is it probed
 * @param receives whether a token was issued to the remote
 * @param probes of the nodes that have a recent result
 */
public record RemoteStatus(
    String remote, boolean sends, boolean receives, List<ProbeResult> probes) {
  /** An older result is left over from a quorate-api that has stopped. */
  private static final Duration MAX_AGE = Duration.ofMinutes(5);

  public RemoteStatus {
    probes = List.copyOf(probes);
  }

  /**
   * Asks no node and no remote.
   *
   * @param published the nodes' values of {@link ProbeResult#KEY}
   */
  public static List<RemoteStatus> all(Tree tree, List<byte[]> published, Instant now)
      throws IOException {
    List<ProbeResult> results =
        published.stream()
            .flatMap(value -> ProbeResult.read(value).stream())
            .filter(result -> now.getEpochSecond() - result.checked() <= MAX_AGE.toSeconds())
            .toList();
    return Pairing.in(SectionConfig.parse(tree.read(Pairing.FILE).orElse(""))).stream()
        .map(pairing ->
            new RemoteStatus(
                pairing.name().value(),
                pairing.sends(),
                pairing.account().isPresent(),
                results.stream()
                    .filter(one -> pairing.sends() && one.remote().equals(pairing.name().value()))
                    .toList()))
        .toList();
  }
}
