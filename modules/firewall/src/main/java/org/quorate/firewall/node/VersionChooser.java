package org.quorate.firewall.node;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.quorate.firewall.config.FileProblem;
import org.quorate.firewall.config.FirewallFile;
import org.quorate.firewall.config.FirewallPath;
import org.quorate.firewall.config.RuleResolver;
import org.quorate.firewall.node.Choice.Basis;
import org.quorate.firewall.node.FirewallProblem.Kind;
import org.quorate.firewall.rules.AddressSet;
import org.quorate.model.Message;
import org.quorate.model.config.Flag;

/**
 * Decides, for one state of {@code cluster.fw}, which version of each file applies. It does no I/O,
 * remembers each file's last result, and is thread-safe.
 *
 * <ol>
 *   <li>The file, if it is valid and does not look half written.
 *   <li>Its last valid version, with the version of {@code cluster.fw} that applies.
 *   <li>Its last valid version, with the newest {@code cluster.fw} that has the names it uses.
 * </ol>
 */
final class VersionChooser {
  /** For each file, so that one file cannot crowd out the others. */
  private static final int PROBLEMS_MAX = 5;

  private record Chosen(FileVersions versions, Choice choice) {}

  private final FileVersions clusterVersions;
  private final List<String> history;
  private final Choice cluster;
  private final Map<String, RuleResolver> resolvers = new ConcurrentHashMap<>();
  private final Map<FirewallPath, Chosen> chosen = new ConcurrentHashMap<>();

  /**
   * @param history the saved versions of {@code cluster.fw}, newest first
   */
  VersionChooser(FileVersions clusterVersions, List<String> history) {
    this.clusterVersions = clusterVersions;
    this.history = history;
    String text = clusterVersions.text().orElse("");
    cluster =
        text.isEmpty() && history.isEmpty()
            ? new Choice(Basis.CURRENT, Optional.of(new RuleSource("", "")), false, List.of())
            : decide(clusterVersions, text, saved -> Stream.of(saved.text()));
  }

  boolean isFor(FileVersions versions, List<String> saved) {
    return clusterVersions.equals(versions) && history.equals(saved);
  }

  Choice cluster() {
    return cluster;
  }

  FileVersions clusterVersions() {
    return clusterVersions;
  }

  /** Whether the cluster has ever enforced its firewall. */
  boolean hasHistory() {
    return !history.isEmpty();
  }

  /** Whether {@code cluster.fw} counts as enabled only because its switch cannot be read. */
  boolean hasUnknownSwitch() {
    return !hasHistory()
        && cluster.lacksRules()
        && !Flag.isOn(current(clusterVersions).options().getOrDefault("enable", ""));
  }

  /** With a last valid version that is off. A cluster that has never filtered saves none. */
  VersionChooser afterOff() {
    return new VersionChooser(
        new FileVersions(
            FirewallPath.CLUSTER,
            clusterVersions.text(),
            Optional.of("[OPTIONS]\nenable: 0\n"),
            true),
        history);
  }

  /** For a host or guest. Without a valid {@code cluster.fw}, no version of theirs is valid. */
  Choice choose(FileVersions versions) {
    Chosen before = chosen.get(versions.path());
    if (before != null && before.versions().equals(versions)) {
      return before.choice();
    }
    Choice choice =
        cluster
            .source()
            .map(RuleSource::text)
            .map(text ->
                decide(
                    versions,
                    text,
                    _ ->
                        Stream.concat(
                            Stream.of(text),
                            history.stream().filter(old -> resolver(old).enabled()))))
            .orElseGet(() ->
                new Choice(
                    Basis.NONE, Optional.empty(), current(versions).enabled(), cluster.problems()));
    chosen.put(versions.path(), new Chosen(versions, choice));
    return choice;
  }

  private Choice decide(
      FileVersions versions,
      String clusterText,
      Function<FirewallFile, Stream<String>> clustersFor) {
    FirewallFile file = current(versions);
    List<FileProblem> problems = resolver(clusterText).check(file);
    List<FileProblem> errors = problems.stream().filter(FileProblem::isError).toList();
    Optional<FirewallFile> saved =
        versions
            .lastValid()
            .filter(text -> !text.isBlank())
            .map(text ->
                text.equals(file.text()) ? file : FirewallFile.parse(versions.path(), text));
    if (saved.isPresent()) {
      FirewallFile last = saved.get();
      boolean unsettled = !versions.settled() && looksHalfWritten(file, last);
      boolean emptied =
          versions.text().filter(String::isBlank).isPresent() && (last.enabled() || file.enabled());
      if (unsettled || emptied || !errors.isEmpty()) {
        Optional<RuleSource> source =
            clustersFor
                .apply(last)
                .filter(text -> isValid(last, text))
                .findFirst()
                .map(text -> new RuleSource(last.text(), text));
        if (source.isPresent()) {
          return new Choice(
              unsettled ? Basis.UNSETTLED : Basis.LAST_VALID,
              source,
              last.enabled(),
              emptied && !unsettled
                  ? List.of(empty(Kind.INVALID, versions.path()))
                  : invalid(file, last, errors));
        }
      }
    }
    if (!errors.isEmpty()) {
      return new Choice(
          Basis.NONE,
          Optional.empty(),
          file.enabled(),
          as(file.enabled() ? Kind.NEVER_VALID : Kind.NO_EFFECT, errors));
    }
    return new Choice(
        Basis.CURRENT,
        Optional.of(new RuleSource(versions.text().orElse(""), clusterText)),
        file.enabled(),
        file.enabled() ? as(Kind.NO_EFFECT, problems) : List.of());
  }

  private static boolean looksHalfWritten(FirewallFile file, FirewallFile last) {
    return file.text().isBlank()
        || (file.enabled() != last.enabled() && !file.options().containsKey("enable"));
  }

  private boolean isValid(FirewallFile file, String clusterText) {
    RuleResolver resolver = resolver(clusterText);
    return resolver.valid() && resolver.check(file).stream().noneMatch(FileProblem::isError);
  }

  private RuleResolver resolver(String text) {
    return resolvers.computeIfAbsent(
        text,
        _ -> new RuleResolver(FirewallFile.parse(FirewallPath.CLUSTER, text), AddressSet.EMPTY));
  }

  private static FirewallFile current(FileVersions versions) {
    return FirewallFile.parse(versions.path(), versions.text().orElse(""));
  }

  private static List<FirewallProblem> as(Kind kind, List<FileProblem> problems) {
    return problems.stream().limit(PROBLEMS_MAX).map(one -> FirewallProblem.of(kind, one)).toList();
  }

  private static List<FirewallProblem> invalid(
      FirewallFile file, FirewallFile last, List<FileProblem> errors) {
    List<FirewallProblem> problems = new ArrayList<>(as(Kind.INVALID, errors));
    if (last.enabled() && Flag.isOff(file.options().getOrDefault("enable", "1"))) {
      problems.add(
          new FirewallProblem(
              Kind.NO_EFFECT,
              file.path().path(),
              0,
              Message.of(
                  "firewall.node.still-on", "'enable: 0' has no effect until the file is valid")));
    }
    return List.copyOf(problems);
  }

  static Choice emptiedWithoutCopy(FirewallPath path) {
    return new Choice(Basis.NONE, Optional.empty(), true, List.of(empty(Kind.NEVER_VALID, path)));
  }

  private static FirewallProblem empty(Kind kind, FirewallPath path) {
    return new FirewallProblem(
        kind,
        path.path(),
        0,
        Message.of(
            "firewall.node.empty",
            "the file is empty: write its content, or remove it to use the defaults"));
  }
}
