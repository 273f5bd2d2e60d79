package org.quorate.dist;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.dist.ProductClasses.QUORATE;
import static org.quorate.dist.ProductClasses.module;
import static org.quorate.dist.ProductClasses.topLevel;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.library.dependencies.SliceRule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.quorate.model.GuestType;

/**
 * Enforces the architecture: module dependencies point one way, and state machines have no side
 * effects.
 */
class ArchitectureTest {
  /** What each module may use of the others (ARCHITECTURE.md, "Modules"). */
  private static final Map<String, List<String>> MAY_USE =
      Map.ofEntries(
          Map.entry("model", List.of()),
          Map.entry("linux", List.of("model")),
          Map.entry("tree", List.of("model", "linux")),
          Map.entry("containment", List.of("model", "linux")),
          Map.entry("corosync", List.of("model", "linux")),
          Map.entry("clusterfs", List.of("model", "linux", "tree", "corosync")),
          Map.entry("fencing", List.of("model", "linux", "containment")),
          Map.entry(
              "ha",
              List.of("model", "linux", "tree", "containment", "corosync", "clusterfs", "fencing")),
          Map.entry("storage", List.of("datastore", "model", "linux", "tree", "containment")),
          Map.entry("ceph", List.of("model", "linux", "tree", "storage")),
          Map.entry(
              "blocks", List.of("model", "linux", "tree", "operations", "datastore", "storage")),
          Map.entry("guest", belowGuests("datastore")),
          Map.entry("vm", belowGuests("guest")),
          Map.entry("container", belowGuests("guest")),
          Map.entry("migration", belowGuests("guest", "vm", "container")),
          Map.entry("backup", belowGuests("guest", "vm", "container", "datastore")),
          Map.entry("offsite", belowGuests("guest", "vm", "container", "migration")),
          Map.entry("operations", List.of("model", "linux", "tree")),
          Map.entry("access", List.of("model", "linux", "tree", "operations")),
          Map.entry(
              "cluster",
              List.of(
                  "model", "linux", "tree", "corosync", "clusterfs", "operations", "host", "ha")),
          Map.entry(
              "host", List.of("model", "linux", "tree", "clusterfs", "storage", "operations")),
          Map.entry("datastore", List.of("model", "linux", "operations")),
          Map.entry("firewall", List.of("model", "linux", "tree", "operations")),
          Map.entry("remote", List.of("model", "tree", "operations")),
          Map.entry("metrics", List.of("model", "linux", "tree", "operations")),
          Map.entry("notifications", List.of("model", "linux", "tree", "operations")),
          Map.entry(
              "health",
              List.of(
                  "remote",
                  "datastore",
                  "firewall",
                  "model",
                  "linux",
                  "tree",
                  "containment",
                  "operations",
                  "corosync",
                  "clusterfs",
                  "ha",
                  "ceph",
                  "storage",
                  "guest",
                  "backup",
                  "offsite",
                  "cluster",
                  "metrics",
                  "notifications")),
          Map.entry(
              "update",
              List.of(
                  "model",
                  "linux",
                  "tree",
                  "operations",
                  "clusterfs",
                  "ha",
                  "ceph",
                  "cluster",
                  "notifications",
                  "health")),
          Map.entry(
              "validation",
              List.of(
                  "model",
                  "linux",
                  "tree",
                  "operations",
                  "clusterfs",
                  "ha",
                  "storage",
                  "guest",
                  "vm")),
          Map.entry(
              "api",
              List.of(
                  "remote",
                  "datastore",
                  "firewall",
                  "model",
                  "linux",
                  "tree",
                  "containment",
                  "operations",
                  "corosync",
                  "clusterfs",
                  "fencing",
                  "ha",
                  "storage",
                  "ceph",
                  "blocks",
                  "guest",
                  "vm",
                  "container",
                  "backup",
                  "migration",
                  "offsite",
                  "access",
                  "cluster",
                  "host",
                  "metrics",
                  "notifications",
                  "health",
                  "update",
                  "validation",
                  "preflight")),
          Map.entry(
              "preflight",
              List.of(
                  "firewall",
                  "model",
                  "tree",
                  "operations",
                  "storage",
                  "guest",
                  "vm",
                  "container",
                  "backup",
                  "access",
                  "host",
                  "containment")),
          Map.entry(
              "cli",
              List.of(
                  "remote",
                  "datastore",
                  "firewall",
                  "model",
                  "linux",
                  "tree",
                  "corosync",
                  "ha",
                  "storage",
                  "backup",
                  "migration",
                  "offsite",
                  "cluster",
                  "health",
                  "update",
                  "validation",
                  "api",
                  "preflight")),
          Map.entry(
              "simulator",
              List.of("model", "tree", "containment", "clusterfs", "fencing", "ha", "update")),
          Map.entry("lab", List.of("firewall", "model", "containment")),
          Map.entry(
              "bench",
              List.of(
                  "datastore",
                  "firewall",
                  "model",
                  "linux",
                  "tree",
                  "corosync",
                  "clusterfs",
                  "fencing",
                  "ha",
                  "storage",
                  "blocks",
                  "guest",
                  "vm",
                  "backup",
                  "migration",
                  "cluster",
                  "operations",
                  "metrics",
                  "health",
                  "api",
                  "lab")));

  /** The pure machines: decisions only, so that the simulator can run them from a seed. */
  private static final List<String> MACHINES =
      List.of(
          "org.quorate.clusterfs",
          "org.quorate.clusterfs.difference",
          "org.quorate.clusterfs.tree",
          "org.quorate.clusterfs.wire",
          "org.quorate.clusterfs.sync",
          "org.quorate.clusterfs.epoch",
          "org.quorate.clusterfs.kvstore",
          "org.quorate.clusterfs.log",
          "org.quorate.clusterfs.machine",
          "org.quorate.clusterfs.history",
          "org.quorate.corosync.renewal",
          "org.quorate.fencing.lease",
          "org.quorate.fencing.ledger",
          "org.quorate.guest.bulk",
          "org.quorate.guest.moving",
          "org.quorate.vm.balloon",
          "org.quorate.vm.diskmove",
          "org.quorate.vm.hotplug",
          "org.quorate.vm.transfer",
          "org.quorate.migration",
          "org.quorate.migration.replication",
          "org.quorate.ha",
          "org.quorate.ha.crm",
          "org.quorate.ha.explain",
          "org.quorate.ha.fencing",
          "org.quorate.ha.forecast",
          "org.quorate.ha.hold",
          "org.quorate.ha.impairment",
          "org.quorate.ha.lrm",
          "org.quorate.ha.order",
          "org.quorate.ha.placement",
          "org.quorate.ha.probe",
          "org.quorate.ha.storage",
          "org.quorate.ha.profile",
          "org.quorate.ha.round",
          "org.quorate.ha.rules",
          "org.quorate.ha.scheduling",
          "org.quorate.ha.shutdown",
          "org.quorate.ha.situation",
          "org.quorate.ha.status",
          "org.quorate.ha.text",
          "org.quorate.health",
          "org.quorate.health.alert",
          "org.quorate.health.incident",
          "org.quorate.remote.ownership.machine",
          "org.quorate.remote.plan.machine",
          "org.quorate.update",
          "org.quorate.lab.history",
          "org.quorate.lab.nemesis.timeline",
          "org.quorate.model",
          "org.quorate.model.config");

  /** The dependencies that close a package cycle. An entry that is not needed fails the test. */
  private static final List<Edge> CYCLE_EXEMPTIONS =
      List.of(
          // The command that completes all programs is part of one of them.
          new Edge("org.quorate.cli.quorate.CompletionCommand", "org.quorate.cli.Programs"),
          // The sealed type of both managers' questions carries the LRM's job.
          new Edge("org.quorate.ha.Question", "org.quorate.ha.lrm.LrmCommand"));

  private static final Set<String> GUEST_MODULES =
      Set.of("guest", "vm", "container", "migration", "backup", "offsite");

  /** Bulk actions, start at boot, the cluster shutdown, backup jobs and the status publisher. */
  private static final DescribedPredicate<JavaClass> MANY_GUESTS =
      resideInAnyPackage("org.quorate.guest.bulk..", "org.quorate.backup.job..")
          .or(within("org.quorate.cluster.status.StatusPublisher"))
          .or(within("org.quorate.api.bulk.ClusterShutdownMethods"))
          .or(
              describe(
                  "LocalGuestStates",
                  type -> topLevel(type).getSimpleName().equals("LocalGuestStates")));

  /** What all modules that handle guests may use, and more. */
  private static List<String> belowGuests(String... more) {
    return Stream.concat(
            Stream.of("model", "linux", "tree", "containment", "operations", "storage", "blocks"),
            Stream.of(more))
        .toList();
  }

  /** A dependency between two top-level classes, including their nested ones. */
  private record Edge(String from, String to) {}

  @Test
  void theImporterSawTheProduct() {
    assertThat(QUORATE.size()).isGreaterThan(100);
  }

  @TestFactory
  Stream<DynamicTest> arrowsPointUpTheTable() {
    return MAY_USE.entrySet().stream()
        .sorted(Map.Entry.comparingByKey())
        .map(room ->
            DynamicTest.dynamicTest(
                room.getKey() + " uses only " + room.getValue(),
                () ->
                    noClasses()
                        .that()
                        .resideInAPackage("org.quorate." + room.getKey() + "..")
                        .should()
                        .dependOnClassesThat()
                        .resideInAnyPackage(forbidden(room.getKey(), room.getValue()))
                        .check(QUORATE)));
  }

  @Test
  void haUsesOfCorosyncOnlyItsConfigurationAndLinks() {
    noClasses()
        .that()
        .resideInAPackage("org.quorate.ha..")
        .should()
        .dependOnClassesThat(
            describe(
                "are corosync but not its conf and cfg",
                type ->
                    type.getPackageName().startsWith("org.quorate.corosync.")
                        && !Set.of("org.quorate.corosync.conf", "org.quorate.corosync.cfg")
                            .contains(type.getPackageName())))
        .check(QUORATE);
  }

  @Test
  void haSeesTheFileSystemOnlyThroughItsClient() {
    noClasses()
        .that()
        .resideInAPackage("org.quorate.ha..")
        .should()
        .dependOnClassesThat(
            describe(
                "are clusterfs but not its client",
                type ->
                    type.getPackageName().startsWith("org.quorate.clusterfs")
                        && !type.getPackageName().startsWith("org.quorate.clusterfs.client")))
        .check(QUORATE);
  }

  @Test
  void workOnManyGuestsDoesNotDependOnQemu() {
    DescribedPredicate<JavaClass> qemu =
        resideInAnyPackage(
            "org.quorate.vm..",
            "org.quorate.container..",
            "org.quorate.backup.vm..",
            "org.quorate.backup.container..");
    assertThat(
            QUORATE.that(MANY_GUESTS).stream()
                .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
                .filter(use -> qemu.test(use.getTargetClass()))
                .map(use ->
                    new Edge(
                        topLevel(use.getOriginClass()).getName(),
                        topLevel(use.getTargetClass()).getName()))
                .distinct())
        .isEmpty();
  }

  /** The type comes from the driver or the configuration store. */
  @Test
  void workOnManyGuestsNamesNoGuestType() {
    for (GuestType type : GuestType.values()) {
      noClasses()
          .that(MANY_GUESTS)
          .should()
          .accessField(GuestType.class, type.name())
          .check(QUORATE);
    }
  }

  /**
   * Any other caller would have to repeat HA's rules. In the modules of guests, bulk actions ask
   * {@code HaControl}, and operations restart a guest that they have stopped themselves.
   */
  @Test
  void onlyGuestStarterStartsAGuestForAnotherModule() {
    assertThat(
            ProductClasses.installed()
                .filter(type -> !GUEST_MODULES.contains(module(type)))
                .flatMap(type -> type.getCodeUnitAccessesFromSelf().stream())
                .filter(call -> startsAGuest(call.getTargetOwner(), call.getName()))
                .map(call -> topLevel(call.getOriginOwner()).getSimpleName())
                .distinct())
        .containsExactlyInAnyOrder("GuestStarter", "StartRehearsal");
  }

  /** In any module, a launch is reachable only through {@code GuardedStart}, which asks HA. */
  @Test
  void everyStartPassesGuardedStart() {
    assertThat(callersOf("guest.GuardedStart$Launch", "run")).containsExactly("GuardedStart");
    assertThat(callersOf("vm.lifecycle.GuestStart", "start")).containsExactly("GuestStart");
    assertThat(callersOf("container.launch.Launcher", "launch")).containsExactly("ContainerStart");
    assertThat(callersOf("guest.StartOptions", "byHa")).containsExactly("GuestPowerMethods");
    assertThat(callersOf("api.wiring.GuestModulesWiring", "unguarded"))
        .containsExactly("StartRehearsal");
    assertThat(QUORATE.get("org.quorate.guest.Guards").getField("NONE").getAccessesToSelf())
        .extracting(access -> access.getOriginOwner().getSimpleName())
        .containsOnly("Guards", "GuestModulesWiring");
  }

  private static Stream<String> callersOf(String guestClass, String method) {
    return ProductClasses.installed()
        .flatMap(type -> type.getCodeUnitAccessesFromSelf().stream())
        .filter(call ->
            call.getName().equals(method)
                && call.getTargetOwner().getName().equals("org.quorate." + guestClass))
        .map(call -> topLevel(call.getOriginOwner()).getSimpleName())
        .distinct();
  }

  private static boolean startsAGuest(JavaClass owner, String method) {
    return owner.isAssignableTo("org.quorate.guest.GuestDriver")
        ? method.startsWith("start") && !method.equals("startObstacles")
        : owner.getSimpleName().equals("HaGuestRules") && method.equals("requestStart");
  }

  @TestFactory
  Stream<DynamicTest> machinesTouchNothingOfTheWorld() {
    return MACHINES.stream()
        .map(machine ->
            DynamicTest.dynamicTest(
                machine,
                () -> {
                  noClasses()
                      .that()
                      .resideInAPackage(machine)
                      .should()
                      .dependOnClassesThat()
                      .resideInAnyPackage(
                          "java.io",
                          "java.nio.file..",
                          "java.nio.channels..",
                          "java.net..",
                          "java.sql..",
                          "java.util.concurrent..",
                          "java.lang.foreign..",
                          "org.slf4j..")
                      .check(QUORATE);
                  noClasses()
                      .that()
                      .resideInAPackage(machine)
                      .should()
                      .callMethod(System.class, "currentTimeMillis")
                      .orShould()
                      .callMethod(System.class, "nanoTime")
                      .orShould()
                      .callMethod(java.time.Instant.class, "now")
                      .orShould()
                      .callMethod(Math.class, "random")
                      .orShould()
                      .dependOnClassesThat()
                      .areAssignableTo(Thread.class)
                      .check(QUORATE);
                }));
  }

  @Test
  void noModuleDependsOnItselfThroughOthers() {
    slices().matching("org.quorate.(*)..").should().beFreeOfCycles().check(QUORATE);
  }

  @Test
  void everyModuleHasItsArrows() throws IOException {
    Set<String> imported = QUORATE.stream().map(ProductClasses::module).collect(toSet());
    assertThat(imported).containsAll(MAY_USE.keySet());
    assertThat(MAY_USE.keySet())
        .containsAll(
            imported.stream().filter(name -> !Set.of("dist", "testing").contains(name)).toList());
    try (Stream<Path> poms =
        Files.find(Path.of("../modules"), 2, (file, _) -> file.endsWith("pom.xml"))) {
      List<String> modules =
          poms.map(pom -> pom.getName(2).toString()).filter(name -> !name.equals("web")).toList();
      assertThat(modules).isNotEmpty().isSubsetOf(MAY_USE.keySet());
    }
  }

  @Test
  void noPackageDependsOnItselfThroughOthersOfItsModule() {
    noPackageCycles(CYCLE_EXEMPTIONS).check(QUORATE);
  }

  @Test
  void everyCycleExemptionIsNeeded() {
    for (Edge edge : CYCLE_EXEMPTIONS) {
      String module = module(QUORATE.get(edge.from()));
      JavaClasses classes = QUORATE.that(describe(module, type -> module(type).equals(module)));
      List<Edge> others = CYCLE_EXEMPTIONS.stream().filter(other -> !other.equals(edge)).toList();
      assertThat(noPackageCycles(others).evaluate(classes).hasViolation())
          .as("%s closes a cycle", edge)
          .isTrue();
    }
  }

  private static SliceRule noPackageCycles(List<Edge> exempt) {
    SliceRule rule = slices().matching("org.quorate.(**)").should().beFreeOfCycles();
    for (Edge edge : exempt) {
      rule = rule.ignoreDependency(within(edge.from()), within(edge.to()));
    }
    return rule;
  }

  private static DescribedPredicate<JavaClass> within(String name) {
    return describe(name, type -> topLevel(type).getName().equals(name));
  }

  private static String[] forbidden(String room, List<String> mayUse) {
    return MAY_USE.keySet().stream()
        .filter(other -> !other.equals(room) && !mayUse.contains(other))
        .map(other -> "org.quorate." + other + "..")
        .toArray(String[]::new);
  }
}
