package org.quorate.update;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.model.Message;
import org.quorate.model.io.OsRelease;

/**
 * Compares the versions that the nodes would have after a run. Debian's packages have the same
 * names but other versions in each release, so across releases only Quorate's must be the same.
 *
 * @param conflict why the run must not go on
 * @param warnings the differences that cannot be judged, because a node's release is unknown
 */
record VersionComparison(Optional<Message> conflict, List<Message> warnings) {
  private static final String QUORATE = "quorate";

  /** A backport is built for the release that it names last: {@code 2+deb13u1~bpo12+1}. */
  private static final Pattern BUILT_FOR = Pattern.compile(".*[+~](?:deb|bpo)([0-9]{2})[u+].*");

  /**
   * @param downloads by node
   */
  static VersionComparison of(SortedMap<String, AgentStatus> downloads) {
    Map<String, Optional<OsRelease>> releases = new HashMap<>();
    downloads.forEach((node, status) -> releases.put(node, release(status)));
    Set<String> unjudged = new TreeSet<>();
    for (Map.Entry<String, AgentStatus> node : downloads.entrySet()) {
      Optional<OsRelease> own = releases.getOrDefault(node.getKey(), Optional.empty());
      Map<String, String> expected = new HashMap<>();
      downloads.forEach((other, status) -> {
        Optional<OsRelease> theirs = releases.getOrDefault(other, Optional.empty());
        Map<String, String> versions = new HashMap<>(status.packages());
        if (own.isEmpty() || !own.equals(theirs)) {
          if ((own.isEmpty() || theirs.isEmpty())
              && difference(node.getValue(), versions).isPresent()) {
            unjudged.add(own.isEmpty() ? node.getKey() : other);
          }
          versions.keySet().retainAll(Set.of(QUORATE));
        }
        versions.forEach(expected::putIfAbsent);
      });
      Optional<Message> difference = difference(node.getValue(), expected);
      if (difference.isPresent()) {
        Message conflict =
            Message.of(
                "update.versions.conflict",
                "node {node} would have {difference}: give all nodes of one Debian release the same repositories and held packages, and all nodes the same Quorate",
                node.getKey(),
                difference.get());
        return new VersionComparison(Optional.of(conflict), List.of());
      }
    }

    return new VersionComparison(
        Optional.empty(),
        unjudged.stream()
            .map(node ->
                Message.of(
                    "update.versions.unknown-release",
                    "node {node} does not report its Debian release, so only its version of Quorate was compared; other packages differ between the nodes",
                    node))
            .toList());
  }

  private static Optional<Message> difference(AgentStatus node, Map<String, String> others) {
    return node.resultingVersions().entrySet().stream()
        .filter(own -> !others.getOrDefault(own.getKey(), own.getValue()).equals(own.getValue()))
        .map(own ->
            Message.of(
                "update.versions.difference",
                "{name} {version}, and another node {other}",
                own.getKey(),
                own.getValue(),
                others.get(own.getKey())))
        .findFirst();
  }

  /** Release 0.3.0 reports none, but the version of its QEMU usually names it. */
  private static Optional<OsRelease> release(AgentStatus status) {
    Matcher qemu = BUILT_FOR.matcher(status.kept().getOrDefault("qemu-system-x86", ""));
    return status
        .release()
        .or(() -> qemu.matches() ? Optional.of(OsRelease.debian(qemu.group(1))) : Optional.empty());
  }
}
