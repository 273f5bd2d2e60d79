package org.quorate.remote.plan;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.quorate.model.GuestType;
import org.quorate.model.VmId;
import org.quorate.tree.remote.GuestIdentity;
import org.quorate.tree.remote.GuestOwnership;
import org.quorate.tree.remote.RemoteReplicas;

/** Turns a definition into the plan that both clusters execute. */
final class PlanResolver {
  private final PlanContext context;

  PlanResolver(PlanContext context) {
    this.context = context;
  }

  /** The guests that the definition names, directly or through its pool. */
  Set<VmId> named(PlanDefinition definition) throws IOException {
    Set<VmId> guests = new TreeSet<>(definition.guests());
    if (definition.pool().isPresent()) {
      context.guests().pool(definition.pool().get()).ifPresent(guests::addAll);
    }
    return guests;
  }

  /**
   * Leaves out the guests that were never sent to the remote, since they have no identity yet. A
   * guest that is in the other cluster keeps its last defaults, and its membership of the pool.
   */
  ResolvedPlan resolve(PlanDefinition definition, Optional<ResolvedPlan> before)
      throws IOException {
    Set<VmId> named = named(definition);
    List<GuestOwnership.Claim> claims =
        context.ownership().claims().stream()
            .filter(claim -> claim.remote().equals(definition.remote()))
            .filter(claim ->
                named.contains(claim.vmid())
                    || (definition.pool().isPresent()
                        && claim.role() != GuestOwnership.Role.OWNER
                        && before.flatMap(plan -> plan.guest(claim.identity())).isPresent()))
            .sorted(Comparator.comparing(GuestOwnership.Claim::vmid))
            .toList();
    List<VmId> positions = claims.stream().map(GuestOwnership.Claim::vmid).toList();
    Map<VmId, HaOrder.Start> defaults = context.ha().defaults(Set.copyOf(positions));
    Map<VmId, PlanGuests.Guest> here = context.guests().all();
    Map<GuestIdentity, RemoteReplicas.Replica> replicas = context.replicasFrom(definition.remote());
    boolean allHere =
        claims.stream()
            .allMatch(claim ->
                claim.role() == GuestOwnership.Role.OWNER && here.containsKey(claim.vmid()));
    List<PlannedGuest> guests = new ArrayList<>();
    for (GuestOwnership.Claim claim : claims) {
      VmId vmid = claim.vmid();
      Optional<PlannedGuest> old = before.flatMap(plan -> plan.guest(claim.identity()));
      HaOrder.Start start =
          defaults.getOrDefault(
              vmid, new HaOrder.Start(Set.of(), List.of(), PlannedGuest.TIMEOUT_DEFAULT));
      if (!allHere && old.isPresent()) {
        List<GuestIdentity> first = before.orElseThrow().before(claim.identity());
        start =
            new HaOrder.Start(
                claims.stream()
                    .filter(other -> first.contains(other.identity()))
                    .map(GuestOwnership.Claim::vmid)
                    .collect(Collectors.toSet()),
                old.get().ready(),
                old.get().timeout());
      }
      Optional<PlanGuests.Guest> guest = Optional.ofNullable(here.get(vmid));
      Optional<RemoteReplicas.Replica> replica =
          Optional.ofNullable(replicas.get(claim.identity()));
      Set<VmId> after =
          definition.after().isEmpty()
              ? start.after()
              : definition.after().getOrDefault(vmid, Set.of());
      guests.add(
          new PlannedGuest(
              claim.identity(),
              guest
                  .map(PlanGuests.Guest::type)
                  .or(() -> replica.map(RemoteReplicas.Replica::type))
                  .or(() -> old.map(PlannedGuest::type))
                  .orElse(GuestType.VM),
              guest
                  .map(PlanGuests.Guest::name)
                  .or(() -> replica.map(RemoteReplicas.Replica::name))
                  .or(() -> old.map(PlannedGuest::name))
                  .orElse(""),
              after.stream().filter(positions::contains).map(positions::indexOf).toList(),
              Optional.ofNullable(definition.ready().get(vmid)).map(List::of).orElse(start.ready()),
              definition.timeout().orElse(start.timeout())));
    }
    return new ResolvedPlan(guests, definition.bridges().toString(), definition.testSchedule());
  }
}
