package org.quorate.cluster.restore;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.quorate.ha.crm.PlacementReading;
import org.quorate.ha.files.Resources;
import org.quorate.ha.placement.Violations;
import org.quorate.ha.rules.Affinity;
import org.quorate.ha.rules.Compilation;
import org.quorate.ha.rules.CompiledRules;
import org.quorate.ha.rules.GroupsFile;
import org.quorate.ha.rules.LegacyGroups;
import org.quorate.ha.rules.NonStrictRules;
import org.quorate.ha.rules.RulesFile;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * Finds the running guests that HA might migrate because a file is restored, with the rules as the
 * HA manager compiles them. It assumes that every member is online, and that HA acts on every
 * violation.
 */
record RuleMoves(PresentFiles present, Set<NodeName> members) {
  private static final Set<String> FILES =
      Set.of(RulesFile.PATH, NonStrictRules.PATH, GroupsFile.PATH, SharedFileMerge.RESOURCES);

  static boolean dependOn(String path) {
    return FILES.contains(path);
  }

  /** Equal violations give HA the same reason to move a guest. */
  private sealed interface Violation {
    ServiceId guest();
  }

  private record OfNodes(ServiceId guest, Map<NodeName, Integer> priorities, boolean failback)
      implements Violation {}

  private record OfPartner(ServiceId guest, ServiceId partner) implements Violation {}

  private record OfPreference(ServiceId guest, Set<ServiceId> resources, Affinity affinity)
      implements Violation {}

  /** The names of the guests. */
  List<String> causedBy(String path, String text) throws IOException {
    present.refresh();
    Set<Violation> added = violations(Map.of(path, text));
    added.removeAll(violations(Map.of()));
    return added.stream()
        .flatMap(violation -> present.guest(violation.guest().name()).stream())
        .filter(guest -> present.isRunning(guest).orElse(true))
        .map(guest -> guest.type().label(guest.vmid()))
        .distinct()
        .sorted()
        .toList();
  }

  private Set<Violation> violations(Map<String, String> replaced) throws IOException {
    Map<ServiceId, ServiceConfig> configs =
        Resources.read(read(SharedFileMerge.RESOURCES, replaced), present.homes()).managed();
    RulesFile file =
        RulesFile.parse(read(RulesFile.PATH, replaced), read(NonStrictRules.PATH, replaced));
    LegacyGroups groups =
        PlacementReading.legacy(GroupsFile.parse(read(GroupsFile.PATH, replaced)), configs);
    CompiledRules rules = Compilation.of(groups.inMemory(file.rules()), members).compiled();
    var priorities = rules.nodeAffinity();

    Map<ServiceId, ServiceConfig> managed = new HashMap<>(configs);
    managed.values().removeIf(config -> config.requested() == RequestedState.IGNORED);
    Set<Violation> found = ofPreferences(file.nonStrict(), managed);
    managed.forEach((sid, config) -> {
      Map<NodeName, Integer> ranked = priorities.get(sid);
      if (ranked != null && !rules.preferred(sid, members).contains(config.home())) {
        found.add(
            new OfNodes(
                sid, ranked, Objects.requireNonNullElse(groups.failback(sid), config.failback())));
      }
      Predicate<ServiceId> beside =
          other -> Objects.requireNonNull(managed.get(other)).home().equals(config.home());
      Stream.concat(
              rules.positive(sid).stream().filter(managed::containsKey).filter(beside.negate()),
              rules.negative(sid).stream().filter(managed::containsKey).filter(beside))
          .forEach(partner -> found.add(new OfPartner(sid, partner)));
    });
    return found;
  }

  private Set<Violation> ofPreferences(
      NonStrictRules rules, Map<ServiceId, ServiceConfig> managed) {
    Map<ServiceId, ServiceRecord> started = new HashMap<>();
    managed.forEach((sid, config) ->
        started.put(sid, ServiceRecord.of(ServiceState.STARTED, config.home(), "")));
    Violations violations = new Violations(rules, started, members);
    Set<Violation> found = new HashSet<>();
    managed.forEach((sid, config) ->
        violations.rulesOn(config.home(), List.of(sid)).stream()
            .flatMap(id -> rules.rule(id).stream())
            .forEach(rule -> found.add(new OfPreference(sid, rule.resources(), rule.affinity()))));
    return found;
  }

  private String read(String path, Map<String, String> replaced) throws IOException {
    return replaced.getOrDefault(path, present.text(path));
  }
}
