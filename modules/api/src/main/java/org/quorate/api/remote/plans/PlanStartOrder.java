package org.quorate.api.remote.plans;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.guest.Startup;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.order.OrderFile;
import org.quorate.ha.order.OrderRule;
import org.quorate.ha.readiness.Probe;
import org.quorate.model.InvalidInput;
import org.quorate.model.ServiceId;
import org.quorate.model.VmId;
import org.quorate.remote.plan.HaOrder;
import org.quorate.tree.StoredGuest;

/** Gives recovery plans the syntax and the configuration of HA's start order and probes. */
public record PlanStartOrder(HaFiles files) implements HaOrder {
  @Override
  public Check parse(String check) {
    Probe probe = Probe.parse(check);
    return switch (probe) {
      case Probe.Agent _ -> new Check(Check.Kind.AGENT, 0, probe.shown());
      case Probe.Tcp _, Probe.Http _ -> new Check(Check.Kind.NETWORK, 0, probe.shown());
      case Probe.Delay(int seconds) -> new Check(Check.Kind.DELAY, seconds, probe.shown());
    };
  }

  /** HA's rules between the guests replace {@code startup}, since both could form a cycle. */
  @Override
  public Map<VmId, Start> defaults(Set<VmId> wanted) throws IOException {
    Map<ServiceId, StoredGuest> guests = new HashMap<>();
    files.tree().guests().all().stream()
        .filter(guest -> wanted.contains(guest.id()))
        .forEach(guest -> guests.put(guest.service(), guest));
    List<OrderRule> rules = OrderFile.parse(files.tree().read(OrderFile.PATH).orElse("")).rules();
    boolean ruled =
        rules.stream()
            .anyMatch(rule ->
                !Collections.disjoint(rule.resources(), guests.keySet())
                    && !Collections.disjoint(rule.after(), guests.keySet()));
    var probes = files.probes().checks();
    TreeMap<Long, Set<VmId>> places = new TreeMap<>();
    guests
        .values()
        .forEach(guest ->
            places.computeIfAbsent(startup(guest).place(), _ -> new TreeSet<>()).add(guest.id()));

    Map<VmId, Start> starts = new HashMap<>();
    guests.forEach((sid, guest) -> {
      Startup startup = startup(guest);
      Set<VmId> after =
          ruled
              ? rules.stream()
                  .filter(rule -> rule.resources().contains(sid))
                  .flatMap(rule -> rule.after().stream())
                  .flatMap(first -> Stream.ofNullable(guests.get(first)))
                  .map(StoredGuest::id)
                  .collect(Collectors.toSet())
              : Optional.ofNullable(places.lowerEntry(startup.place()))
                  .map(Map.Entry::getValue)
                  .orElse(Set.of());
      List<OrderRule> waiting = rules.stream().filter(rule -> rule.after().contains(sid)).toList();
      List<Probe> ready =
          new ArrayList<>(
              waiting.stream()
                  .map(OrderRule::ready)
                  .filter(probe -> !probe.equals(OrderRule.READY_DEFAULT))
                  .distinct()
                  .toList());
      if (ready.stream().allMatch(Probe.Delay.class::isInstance)) {
        Optional.ofNullable(probes.get(sid))
            .filter(check -> check.enabled())
            .ifPresent(check -> ready.add(check.probe()));
      }
      if (!ruled && startup.upSeconds() > 0) {
        ready.add(new Probe.Delay(Math.min(startup.upSeconds(), Probe.DELAY_MAX_SECONDS)));
      }
      int timeout =
          waiting.stream()
              .mapToInt(
                  rule -> rule.timeoutSeconds() == 0 ? Integer.MAX_VALUE : rule.timeoutSeconds())
              .max()
              .orElse(OrderRule.TIMEOUT_DEFAULT_SECONDS);
      starts.put(guest.id(), new Start(after, ready.stream().map(Probe::text).toList(), timeout));
    });
    return starts;
  }

  private static Startup startup(StoredGuest guest) {
    try {
      return guest.config().get("startup").map(Startup::parse).orElse(Startup.UNSAID);
    } catch (InvalidInput invalid) {
      return Startup.UNSAID;
    }
  }
}
