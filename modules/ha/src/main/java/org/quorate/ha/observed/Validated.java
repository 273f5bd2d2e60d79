package org.quorate.ha.observed;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.observed.ValidationResult.ValidationOutcome;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.config.GuestSummary;

/**
 * What the last validation says about the cluster as it is now.
 *
 * @param present as {@link Subjects#fingerprints}
 */
public record Validated(
    ValidationReport report, SortedMap<Subject, SortedMap<NodeName, String>> present) {
  /** More subjects are only counted. */
  private static final int NAMED_MAX = 6;

  public static Validated read(HaFiles files, ClusterView view) throws IOException {
    return new Validated(
        ValidationFiles.report(files.tree()).read(), Subjects.read(files, view).fingerprints());
  }

  private boolean isUnchanged(Subject subject, NodeName node) {
    String now = present.getOrDefault(subject, new TreeMap<>()).getOrDefault(node, "");
    return !now.isEmpty()
        && now.equals(
            report.fingerprints().getOrDefault(subject.key(), Map.of()).get(node.value()));
  }

  /** What is new, has changed or could not be tested, with its nodes. */
  public SortedMap<Subject, List<NodeName>> pending() {
    Map<Subject, Set<NodeName>> tested = new HashMap<>();
    for (ValidationResult result : report.results()) {
      if (result.outcome() != ValidationOutcome.NOT_TESTED) {
        tested.computeIfAbsent(result.about(), _ -> new HashSet<>()).addAll(result.nodes());
      }
    }
    SortedMap<Subject, List<NodeName>> pending = new TreeMap<>();
    present.forEach((subject, nodes) ->
        pending.put(
            subject,
            nodes.keySet().stream()
                .filter(node ->
                    !isUnchanged(subject, node)
                        || !tested.getOrDefault(subject, Set.of()).contains(node))
                .toList()));
    pending.values().removeIf(List::isEmpty);
    return pending;
  }

  /** The failures whose subject is still there, and unchanged on one of their nodes. */
  public List<ValidationResult> failures() {
    return report.results().stream()
        .filter(result ->
            result.hasFailed()
                && result.nodes().stream().anyMatch(node -> isUnchanged(result.about(), node)))
        .toList();
  }

  /** A clause that begins with "not validated"; empty if all of these subjects are. */
  public Optional<Message> note(Predicate<Subject> wanted) {
    if (report.time() == 0) {
      return Optional.of(
          Message.of(
              "validation.never",
              "not validated: 'quorate validate' has not tested the nodes, networks and storages"));
    }
    List<Message> all =
        pending().entrySet().stream()
            .filter(one -> wanted.test(one.getKey()))
            .map(one -> one.getKey().on(one.getValue()))
            .toList();
    if (all.isEmpty()) {
      return Optional.empty();
    }
    Message named = Message.joined("; ", all.subList(0, Math.min(all.size(), NAMED_MAX)));
    return Optional.of(
        all.size() <= NAMED_MAX
            ? Message.of("validation.pending", "not validated: {subjects}", named)
            : Message.of(
                "validation.pending-more",
                "not validated: {subjects}; and {count} more",
                named,
                all.size() - NAMED_MAX));
  }

  /** A clause for each failure that endangers a failover with these subjects. */
  public List<Message> doubts(Predicate<Subject> wanted) {
    return failures().stream()
        .filter(result -> result.endangers().filter(wanted).isPresent())
        .map(result ->
            Message.of("validation.failed", "the last validation failed: {result}", result.line()))
        .toList();
  }

  /** The {@link #doubts} and the {@link #note} of the whole cluster. */
  public List<Message> remarks() {
    return Stream.concat(doubts(_ -> true).stream().limit(NAMED_MAX), note(_ -> true).stream())
        .toList();
  }

  /** What the failover of this guest depends on. */
  public static Predicate<Subject> neededBy(GuestSummary guest) {
    Set<Subject> networks =
        GuestNetwork.of(guest).stream().map(GuestNetwork::subject).collect(Collectors.toSet());
    return subject ->
        switch (subject.kind()) {
          case NODE, NETWORK -> true;
          case GUEST_NETWORK -> networks.contains(subject);
          case STORAGE ->
              guest.settings().values().stream()
                  .anyMatch(
                      Pattern.compile("(^|=)" + Pattern.quote(subject.name()) + ":").asPredicate());
        };
  }
}
