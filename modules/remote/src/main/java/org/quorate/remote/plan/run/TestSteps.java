package org.quorate.remote.plan.run;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.config.PropertyString;
import org.quorate.remote.plan.PlanContext;
import org.quorate.remote.plan.PlanGuests;
import org.quorate.remote.plan.TestEnvironments;
import org.quorate.tree.remote.NameMapping;
import org.quorate.tree.remote.TestCopies;

/** The phases of a test. Each pair of a bridge and a VLAN tag becomes a network of its own. */
final class TestSteps {
  /** Each is a bridge, a tap and a thread on every node of the test. */
  private static final int NETWORKS_MAX = 64;

  private static final Pattern NIC = Pattern.compile("net[0-9]+");

  private final Run run;
  private final PlanContext context;
  private final TestNetworks networks;
  private final String id;

  TestSteps(Run run, TestNetworks networks) {
    this.run = run;
    this.context = run.context();
    this.networks = networks;
    this.id = run.state().id;
  }

  void copy() throws IOException, InterruptedException {

    Set<String> bridges = ConcurrentHashMap.newKeySet();
    run.attempt(
            run.state().pending(),
            Run.PARALLEL,
            guest -> {
              context
                  .replicas()
                  .requireUsable(guest.identity, guest.point, run.plan().bridges())
                  .unfiltered()
                  .ifPresent(risk -> run.log().warn(risk.text()));
              bridges.addAll(context.replicas().bridges(guest.identity, guest.point));
            })
        .forEach(RunGuest::fail);

    // Bridges that the plan maps to the same one share a network, as they would after a failover.
    List<String> names = new ArrayList<>();
    Map<String, String> pairs = new TreeMap<>();
    for (String bridge : new TreeSet<>(bridges)) {
      pairs.put(bridge, network(names, run.plan().bridges().of(bridge)));
    }
    NameMapping isolated = new NameMapping(pairs, Optional.of(networks.bridge(id, 0)));
    record(List.of(), true);
    run.attempt(
            run.state().pending(),
            Run.PARALLEL,
            guest -> {
              guest.copy =
                  context
                      .replicas()
                      .copy(
                          guest.identity,
                          guest.point,
                          isolated,
                          TestCopies.tag(id),
                          run.log(guest));
              run.log()
                  .line(
                      guest
                          + ": copy "
                          + guest.copy
                          + " of recovery point "
                          + guest.point
                          + ", "
                          + guest.pointAge
                          + " s old");
            })
        .forEach(RunGuest::fail);
    // The replica of a failed node is copied on the one that takes it over.
    Map<VmId, PlanGuests.Guest> made = context.guests().all();
    List<NodeName> used =
        run.state().pending().stream()
            .flatMap(guest -> Stream.ofNullable(made.get(copyOf(guest))))
            .map(PlanGuests.Guest::node)
            .distinct()
            .toList();
    // A copy that has failed may have left its guest.
    record(
        used,
        run.state().guests.stream()
            .anyMatch(guest -> guest.copy == null && !guest.point.isEmpty()));
    separateVlans(names, used);
  }

  private String network(List<String> names, String name) {
    if (!names.contains(name)) {
      if (names.size() == NETWORKS_MAX) {
        throw new Refused(
            Message.of(
                "recovery.too-many-networks",
                "a test can have at most {max} networks: split the plan",
                NETWORKS_MAX));
      }
      names.add(name);
    }
    return networks.bridge(id, names.indexOf(name));
  }

  private void separateVlans(List<String> names, List<NodeName> nodes)
      throws IOException, InterruptedException {
    List<String> isolated =
        IntStream.range(0, names.size()).mapToObj(number -> networks.bridge(id, number)).toList();
    Map<VmId, PlanGuests.Guest> guests = context.guests().all();
    Map<RunGuest, Map<String, String>> changes = new LinkedHashMap<>();
    for (RunGuest guest : run.state().pending()) {
      Map<String, String> options = new TreeMap<>();
      for (var option :
          Objects.requireNonNull(guests.get(copyOf(guest))).config().settings().entrySet()) {
        if (!NIC.matcher(option.getKey()).matches()) {
          continue;
        }
        PropertyString nic = PropertyString.parse(option.getValue(), "model");
        Optional<String> bridge = nic.get("bridge");
        if (bridge.filter(isolated::contains).isEmpty()) {
          // Without a bridge, a VM would reach the host's networks through QEMU's NAT.
          options.put(
              option.getKey(),
              nic.with("bridge", network(names, "")).without("tag").without("trunks").toString());
        } else if (nic.get("tag").isPresent() || nic.get("trunks").isPresent()) {
          String name =
              names.get(isolated.indexOf(bridge.orElseThrow()))
                  + nic.get("tag").map(tag -> " VLAN " + tag).orElse("");
          options.put(
              option.getKey(),
              nic.with("bridge", network(names, name)).without("tag").without("trunks").toString());
        }
      }
      if (!options.isEmpty()) {
        changes.put(guest, options);
      }
    }
    networks.create(id, names.size(), nodes);
    run.attempt(
            List.copyOf(changes.keySet()),
            Run.PARALLEL,
            guest ->
                context.guests().configure(copyOf(guest), changes.getOrDefault(guest, Map.of())))
        .forEach(RunGuest::fail);
    for (int number = 0; number < names.size(); number++) {
      run.log()
          .line(
              "isolated network "
                  + networks.bridge(id, number)
                  + " replaces "
                  + (names.get(number).isEmpty() ? "NAT" : names.get(number)));
    }
  }

  private void record(List<NodeName> nodes, boolean copying) throws IOException {
    List<VmId> copies =
        run.state().guests.stream().flatMap(guest -> Stream.ofNullable(guest.copy)).toList();
    context
        .tests()
        .put(new TestEnvironments.Environment(id, run.plan().name(), nodes, copies, copying, 0));
  }

  private static VmId copyOf(RunGuest guest) {
    return Objects.requireNonNull(guest.copy);
  }

  void boot() throws IOException, InterruptedException {
    List<String> checks =
        run.plan().plan().guests().stream().flatMap(guest -> guest.ready().stream()).toList();
    boolean trusted =
        run.plan().definedHere() || context.rights().allowsNetworkChecks(run.plan().remote());
    OrderedStart.Target copies =
        new OrderedStart.Target() {
          @Override
          public VmId vmid(RunGuest guest) {
            return copyOf(guest);
          }

          @Override
          public void probe(RunGuest guest, String check) throws IOException, InterruptedException {
            networks.probe(copyOf(guest), check, checks, trusted);
          }

          @Override
          public boolean allowsNetworkChecks() {
            return true;
          }
        };
    new OrderedStart(run, copies).start(run.state().pending(), _ -> {}).forEach(RunGuest::fail);
    Optional<TestEnvironments.Environment> test = environment();
    if (run.state().keepMinutes > 0 && test.isPresent() && run.isCurrent()) {
      long until = run.nowMs() / 1000 + run.state().keepMinutes * 60L;
      context
          .tests()
          .put(
              new TestEnvironments.Environment(
                  id, test.get().plan(), test.get().nodes(), test.get().copies(), false, until));
      run.log()
          .line(
              "the copies "
                  + test.get().copies()
                  + " are kept for "
                  + run.state().keepMinutes
                  + " minutes; 'quorate recovery test "
                  + run.plan().name()
                  + " --cleanup' removes them earlier");
    }
  }

  void cleanUp() throws IOException, InterruptedException {
    Optional<TestEnvironments.Environment> test =
        environment().filter(found -> found.keptUntil() == 0);
    if (test.isPresent()) {
      new TestCleanup(context, networks).remove(test.get(), run.log()::line);
    }
  }

  private Optional<TestEnvironments.Environment> environment() throws IOException {
    return context.tests().all().stream().filter(test -> test.id().equals(id)).findAny();
  }
}
