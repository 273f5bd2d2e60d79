package org.quorate.firewall.edit;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.quorate.firewall.config.FileKind;
import org.quorate.firewall.config.FirewallFile;
import org.quorate.firewall.config.NameKind;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.tree.Tree;
import org.quorate.tree.reference.NamedObject;
import org.quorate.tree.reference.RequiredObject;
import org.quorate.tree.remote.ReplicaIndex;

/**
 * Keeps the names in {@code cluster.fw} that the replicas of other clusters' guests need. Their
 * rules are the other cluster's, so a rename cannot change them.
 */
final class ReplicaNames {
  private ReplicaNames() {}

  /**
   * Returns the warnings about a change.
   *
   * @throws Refused if the newest point of a replica could no longer start
   */
  static List<Message> review(Tree tree, FirewallFile before, FirewallFile after)
      throws IOException {
    if (before.path().kind() != FileKind.CLUSTER) {
      return List.of();
    }
    Set<NamedObject> removed = names(before);
    removed.removeAll(names(after));
    List<Message> warnings = new ArrayList<>();
    for (ReplicaIndex replica :
        removed.isEmpty() ? List.<ReplicaIndex>of() : ReplicaIndex.all(tree)) {
      removed.forEach(name -> review(replica, name).ifPresent(warnings::add));
    }
    return warnings;
  }

  private static Optional<Message> review(ReplicaIndex replica, NamedObject name) {
    if (replica.needs() == null && !replica.activated()) {
      return Optional.of(
          Message.of(
              "firewall.edit.replica-unknown",
              "it is unknown whether {replica} needs {object}: node '{node}' has not examined it yet. See 'quorate remote replicas'",
              replica.description(),
              name.label(),
              replica.node()));
    }
    Optional<RequiredObject> need = replica.need(name);
    if (need.filter(RequiredObject::current).isPresent()) {
      throw new Refused(
          Message.of(
              "firewall.edit.replica-needs",
              "cannot delete or rename {object}: {replica} could not start without it. Change its rules in that cluster and sync first, or remove the replica",
              name.label(),
              replica.description()));
    }
    return need.map(_ ->
        Message.of(
            "firewall.edit.older-points-need",
            "older recovery points of {replica} need {object}: create it again before you use them",
            replica.description(),
            name.label()));
  }

  private static Set<NamedObject> names(FirewallFile file) {
    Set<NamedObject> names = new LinkedHashSet<>();
    Stream.of(
            file.aliases().stream().map(alias -> new Definition(NameKind.ALIAS, alias.name())),
            file.ipSets().stream().map(set -> new Definition(NameKind.IPSET, set.name())),
            file.groups().stream().map(group -> new Definition(NameKind.GROUP, group.name())))
        .flatMap(definitions -> definitions)
        .filter(definition -> !definition.hasDefault(file))
        .forEach(definition -> names.add(definition.kind().named(definition.name())));
    return names;
  }
}
