package org.quorate.remote.plan;

import java.io.IOException;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.ObjectKind;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.config.Section;
import org.quorate.tree.remote.GuestIdentity;
import org.quorate.tree.remote.RemoteName;

/**
 * Creates, changes and removes the plans of this cluster, and keeps their resolved form current.
 */
public final class PlanEditor {
  private final PlanContext context;
  private final PlanResolver resolver;

  public PlanEditor(PlanContext context) {
    this.context = context;
    this.resolver = new PlanResolver(context);
  }

  /**
   * @param options of {@link PlanDefinition#OPTIONS}; other keys are ignored
   */
  public void create(PlanName name, RemoteName remote, Map<String, String> options)
      throws IOException {
    if (!context.remotes().names().contains(remote)) {
      throw new Refused(
          Message.of(
              "recovery.unknown-remote",
              "remote '{remote}' does not exist: pair the clusters first, with 'quorate remote add'",
              remote));
    }
    if (context.definitions().read().section(name.value()).isPresent()
        || context.plans().find(name).filter(plan -> !plan.definedHere()).isPresent()) {
      throw exists(name);
    }
    Section section =
        changed(
            Section.of(PlanDefinition.TYPE, name.value()).with("remote", remote.value()),
            options,
            List.of());
    check(section, Set.of());
    context
        .definitions()
        .edit(
            Optional.empty(),
            file -> {
              if (file.section(name.value()).isPresent()) {
                throw exists(name);
              }
              return file.with(section);
            });
    var unused = refresh(name);
  }

  public void change(PlanName name, Map<String, String> options, List<String> delete)
      throws IOException {
    String digest = context.definitions().digest();
    Optional<Section> before = context.definitions().read().section(name.value());
    if (before.isEmpty()) {
      StoredPlan stored = context.plans().get(name);
      if (!stored.definedHere()
          && delete.equals(List.of("withdrawn"))
          && PlanDefinition.OPTIONS.stream().noneMatch(options::containsKey)) {
        context.running().requireIdle(name);
        dropWithdrawn(name, Set.of());
        return;
      }
      throw stored.definedHere()
          ? StoredPlans.missing(name)
          : new Refused(
              Message.of(
                  "recovery.defined-there",
                  "recovery plan '{plan}' is defined by remote '{remote}': change it there",
                  name,
                  stored.remote()));
    }
    for (String key : delete) {
      if (!PlanDefinition.OPTIONS.contains(key)) {
        throw Refused.parameter(
            "delete",
            Message.of(
                "recovery.not-deletable",
                "cannot delete '{key}': use one of {keys}",
                Quoted.of(key),
                PlanDefinition.OPTIONS));
      }
    }
    Section section = changed(before.get(), options, delete);
    Set<VmId> accepted;
    try {
      PlanDefinition old = PlanDefinition.read(before.get(), context.ha());
      accepted = old.guests();
    } catch (InvalidInput beingRepaired) {
      accepted = Set.of();
    }
    check(section, accepted);
    context.definitions().edit(Optional.of(digest), file -> file.with(section));
    var unused = refresh(name);
  }

  private static Section changed(
      Section section, Map<String, String> options, List<String> delete) {
    Section changed = section;
    for (String key : PlanDefinition.OPTIONS) {
      String value = options.get(key);
      if (value != null && !value.isBlank()) {
        changed = changed.with(key, value);
      } else if (value != null || delete.contains(key)) {
        changed = changed.without(key);
      }
    }
    return changed;
  }

  /**
   * @param accepted guests that need not exist
   */
  private void check(Section section, Set<VmId> accepted) throws IOException {
    PlanDefinition definition = PlanDefinition.read(section, context.ha());
    if (definition.pool().isPresent() && context.guests().pool(definition.pool().get()).isEmpty()) {
      throw ObjectKind.POOL.missing(definition.pool().get());
    }
    Set<VmId> existing = new HashSet<>(context.guests().all().keySet());
    context.ownership().claims().forEach(claim -> existing.add(claim.vmid()));
    for (VmId guest : definition.guests()) {
      if (!existing.contains(guest) && !accepted.contains(guest)) {
        throw ObjectKind.VM.missing(guest);
      }
    }
    Set<VmId> strangers = definition.mentioned();
    strangers.removeAll(resolver.named(definition));
    if (!strangers.isEmpty()) {
      throw new Refused(
          Message.of(
              "recovery.not-in-plan",
              "the order or the checks of recovery plan '{plan}' name guests that are not in it: {guests}",
              definition.name(),
              strangers));
    }
    var unused =
        resolver.resolve(definition, context.plans().find(definition.name()).map(StoredPlan::plan));
  }

  /** {@link PlanExchange} withdraws it from the remote. One that the remote defines returns. */
  public void remove(PlanName name) throws IOException {
    context.running().requireIdle(name);
    if (context.definitions().read().section(name.value()).isPresent()) {
      context.definitions().edit(Optional.empty(), file -> file.without(name.value()));
    } else if (context.plans().get(name).definedHere()) {
      throw StoredPlans.missing(name);
    } else {
      forget(name);
    }
  }

  /** Removes the withdrawn guests except these, and the plan with its last guest. */
  void dropWithdrawn(PlanName name, Set<GuestIdentity> kept) throws IOException {
    context
        .plans()
        .edit(
            name,
            stored ->
                stored
                    .map(plan -> plan.trimmed(kept))
                    .filter(plan -> !plan.plan().guests().isEmpty()));
    if (context.plans().find(name).isEmpty()) {
      context.results().remove(name);
    }
  }

  void forget(PlanName name) throws IOException {
    context.results().remove(name);
    context.plans().edit(name, _ -> Optional.empty());
  }

  /** The plan as it is now: its pool's members, HA's rules and the claims may have changed. */
  public StoredPlan refresh(PlanName name) throws IOException {
    Optional<Section> section = context.definitions().read().section(name.value());
    if (section.isEmpty()) {
      return context
          .plans()
          .find(name)
          .filter(plan -> !plan.definedHere())
          .orElseThrow(() -> StoredPlans.missing(name));
    }
    PlanDefinition definition = PlanDefinition.read(section.get(), context.ha());
    Predicate<StoredPlan> same =
        old -> old.definedHere() && old.remote().equals(definition.remote());
    ResolvedPlan plan =
        resolver.resolve(definition, context.plans().find(name).filter(same).map(StoredPlan::plan));
    Instant now = context.clock().instant();
    context
        .plans()
        .edit(
            name,
            before ->
                Optional.of(
                    StoredPlan.of(
                        before.filter(same), name, definition.remote(), true, plan, now)));
    return context.plans().get(name);
  }

  /** The guests that a valid section of this cluster names now, also through its pool. */
  public Set<VmId> named(PlanName name) throws IOException {
    Optional<Section> section = context.definitions().read().section(name.value());
    try {
      return section.isEmpty()
          ? Set.of()
          : resolver.named(PlanDefinition.read(section.get(), context.ha()));
    } catch (InvalidInput invalid) {
      return Set.of();
    }
  }

  /** The guests that a plan of this cluster names, and that were never sent to its remote. */
  public List<VmId> neverSent(StoredPlan plan) throws IOException {
    Optional<Section> section = context.definitions().read().section(plan.name().value());
    if (section.isEmpty()) {
      return List.of();
    }
    Set<VmId> guests = resolver.named(PlanDefinition.read(section.get(), context.ha()));
    guests.retainAll(context.guests().all().keySet());
    context.guestsOf(plan).forEach(member -> guests.remove(member.vmid()));
    return List.copyOf(guests);
  }

  /** The plans of this cluster that need a remote. */
  public List<Message> using(RemoteName remote) throws IOException {
    return context.definitions().read().sections().stream()
        .filter(section -> section.get("remote").equals(Optional.of(remote.value())))
        .map(section ->
            Message.of(
                "recovery.uses-remote",
                "recovery plan '{plan}' (quorate recovery remove {plan})",
                section.id()))
        .toList();
  }

  static Refused exists(PlanName name) {
    return new Refused(
        Message.of(
            "recovery.exists",
            "a recovery plan '{plan}' already exists in this cluster or its remote: use another name",
            name));
  }
}
