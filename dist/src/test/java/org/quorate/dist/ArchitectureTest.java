package org.quorate.dist;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.JavaPackage;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.library.dependencies.SliceRule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.crypto.SecretKey;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Enforces the architecture: module dependencies point one way, and state machines have no side
 * effects.
 */
class ArchitectureTest {
  private static final JavaClasses QUORATE =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .importPackages("org.quorate");

  /** What each module may use of the others (ARCHITECTURE.md, "Modules"). */
  private static final Map<String, List<String>> MAY_USE =
      Map.ofEntries(
          Map.entry("model", List.of()),
          Map.entry("corosync", List.of("model")),
          Map.entry("clusterfs", List.of("model", "corosync")),
          Map.entry("fencing", List.of("model")),
          Map.entry("ha", List.of("model", "corosync", "clusterfs", "fencing")),
          Map.entry("storage", List.of("model")),
          Map.entry("ceph", List.of("model", "storage")),
          Map.entry("guest", List.of("model", "operations", "storage")),
          Map.entry("operations", List.of("model")),
          Map.entry("access", List.of("model", "operations")),
          Map.entry(
              "cluster", List.of("model", "corosync", "clusterfs", "operations", "host", "ha")),
          Map.entry("host", List.of("model", "clusterfs", "storage", "operations")),
          Map.entry("metrics", List.of("model", "operations")),
          Map.entry(
              "api",
              List.of(
                  "model",
                  "operations",
                  "corosync",
                  "clusterfs",
                  "fencing",
                  "ha",
                  "storage",
                  "ceph",
                  "guest",
                  "access",
                  "cluster",
                  "host",
                  "metrics")),
          Map.entry("cli", List.of("model", "corosync", "cluster", "api")),
          Map.entry("simulator", List.of("model", "clusterfs", "fencing", "ha")),
          Map.entry("lab", List.of("model")),
          Map.entry(
              "bench",
              List.of(
                  "model",
                  "corosync",
                  "clusterfs",
                  "ha",
                  "storage",
                  "guest",
                  "cluster",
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
          "org.quorate.guest.balloon",
          "org.quorate.guest.bulk",
          "org.quorate.guest.diskmove",
          "org.quorate.guest.hotplug",
          "org.quorate.guest.migration",
          "org.quorate.guest.replication",
          "org.quorate.ha",
          "org.quorate.ha.crm",
          "org.quorate.ha.explain",
          "org.quorate.ha.fencing",
          "org.quorate.ha.forecast",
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
          "org.quorate.lab.history",
          "org.quorate.model",
          "org.quorate.model.config");

  /** Packages for development, which no daemon or command of a node runs. */
  private static final Pattern TOOLS =
      Pattern.compile(
          "org\\.quorate\\.(bench|lab|simulator|testing|clusterfs\\.recordings)(\\..*)?");

  /** The dependencies that close a package cycle. An entry that is not needed fails the test. */
  private static final List<Edge> CYCLE_EXEMPTIONS =
      List.of(
          // The command that completes all programs is part of one of them.
          new Edge("org.quorate.cli.quorate.CompletionCommand", "org.quorate.cli.Programs"),
          // The sealed type of both managers' questions carries the LRM's job.
          new Edge("org.quorate.ha.Question", "org.quorate.ha.lrm.LrmCommand"));

  /** The classes that rename files without {@code DurableFile}, and what they rename. */
  private static final Map<String, String> RENAME_FILES =
      Map.ofEntries(
          Map.entry(
              "CertificateAuthorityFiles", "the next CA key, when it becomes the current one"),
          Map.entry("ClusterFiles", "the database, to and from its backup"),
          Map.entry("ConfigStore", "a guest's configuration, to another node"),
          Map.entry("DatabaseCopies", "a copy that SQLite has written"),
          Map.entry("DirectoryStorage", "disk images"),
          Map.entry("History", "a damaged database"),
          Map.entry("NetworkFiles", "the pending, current and previous interfaces files"),
          Map.entry("PartialFile", "a streamed upload or backup"),
          Map.entry("ReplicaFiles", "a disk image that QEMU has written"),
          Map.entry("Series", "an unreadable metrics file"),
          Map.entry("ReflinkSnapshots", "a reflink copy of a disk image"),
          Map.entry("Subvolume", "a btrfs subvolume"),
          Map.entry("TaskFiles", "the task index, when it is rotated"),
          Map.entry("Tree", "a guest's configuration, for HA recovery"),
          Map.entry("UnsignedJars", "a jar, at build time"));

  /** The classes that start processes without {@code Program}, and why. */
  private static final Map<String, String> START_PROCESSES =
      Map.ofEntries(
          Map.entry("AgentRunner", "a fence agent has its own environment and kill sequence"),
          Map.entry("BesideCommands", "the child uses the caller's terminal"),
          Map.entry("VirtiofsDaemon", "virtiofsd outlives the daemon"),
          Map.entry("HostProgram", "qm and pct must survive a restart of quorate-ha"),
          Map.entry("IpmiSession", "ipmitool stays logged in between commands"),
          Map.entry("TerminalMode", "stty needs the caller's terminal"),
          Map.entry("MountGuard", "the guard outlives the daemon"),
          Map.entry("Offline", "the child uses the caller's terminal"),
          Map.entry("PseudoTerminal", "a getty lives as long as its session"),
          Map.entry("QemuTool", "progress is parsed while qemu-img runs"),
          Map.entry("ZfsChanges", "a pipeline whose output grows with the disk"));

  /** A dependency between two top-level classes, including their nested ones. */
  private record Edge(String from, String to) {}

  /** The packages of {@code api} for the method table, transport, schema and disclosure rules. */
  private static final Pattern API_INFRASTRUCTURE =
      Pattern.compile("org\\.quorate\\.api(\\.(console|disclosure|forward|local|rest|schema))?");

  /** Method declarations, their parameters and permission rules, and the daemon's wiring. */
  private static final Pattern API_DECLARATIONS =
      Pattern.compile(".*(Methods|Parameters|Rights|Wiring)");

  /** All other classes of {@code api}. Domain logic belongs in its module, not in this list. */
  private static final List<String> API_ADAPTERS =
      List.of(
          // Parameters and the shape of answers.
          "access.AccessApi",
          "access.Capabilities",
          "access.LoginReply",
          "ha.HaMethod",
          "host.ProductVersion",
          "overview.CoalescedRead",
          "overview.ResponseCache",
          "qemu.AgentCommands",
          "qemu.BandwidthLimit",
          "qemu.GuestCheck",
          "qemu.GuestOptions",
          "qemu.GuestRows",
          "storage.ExportedImage",
          // Rules that depend on the caller.
          "overview.ResourceVisibility",
          "reserve.GrowingCalls",
          "reserve.ReserveQuotas",
          // Ports of other modules that are implemented by requests to other nodes.
          "bulk.RemoteShutdown",
          "bulk.RemoteTask",
          "cluster.NodeReports",
          "metrics.RemoteMetrics",
          "qemu.MigrationCluster",
          "qemu.RemoteTargetNode",
          "replication.RemoteReplicas",
          // Adapters between modules that must not depend on each other.
          "bulk.HaAbsence",
          "bulk.HaBulkControl",
          "daemon.LocalGuestStates",
          "daemon.LocalGuests",
          "daemon.NodeState",
          "qemu.FirstStart",
          "qemu.GuestRegistrations",
          "qemu.MigrationObstacles",
          "qemu.PoolPlacement",
          "qemu.ClusterFsQuorum",
          "qemu.RestoreHandler",
          // The daemon, and its counterpart on a Proxmox VE host.
          "beside.BesideProxmoxVe",
          "daemon.ApiDaemon",
          "daemon.ApiSettings",
          "daemon.ClusterLog",
          "daemon.ClusterMembers",
          "daemon.HostAddresses",
          "daemon.HttpsEndpoint",
          "daemon.NodeContext");

  /** The classes of {@code api} that change files, and which. */
  private static final Map<String, String> API_CHANGES_FILES =
      Map.of(
          "GuestRegistrations", "removes a destroyed guest from the files of several modules",
          "LocalServer", "the local socket");

  @Test
  void theImporterSawTheProduct() {
    assertThat(QUORATE.size()).isGreaterThan(100);
  }

  @TestFactory
  Stream<DynamicTest> arrowsPointUpTheTable() {
    return MAY_USE.entrySet().stream()
        .sorted(Map.Entry.comparingByKey())
        .map(
            room ->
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

  /** Every other package of {@code guest} counts as specific to QEMU, including new ones. */
  @Test
  void theTopPackageOfGuestDoesNotDependOnQemu() {
    DescribedPredicate<JavaClass> shared =
        resideInAnyPackage("org.quorate.guest", "org.quorate.guest.files")
            .or(within("org.quorate.guest.migration.MigrationOptions"))
            .or(within("org.quorate.guest.migration.StreamOptions"))
            .or(within("org.quorate.guest.migration.TargetStorages"));
    noClasses()
        .that(shared)
        .should()
        .dependOnClassesThat(resideInAnyPackage("org.quorate.guest..").and(not(shared)))
        .check(QUORATE);
  }

  @TestFactory
  Stream<DynamicTest> machinesTouchNothingOfTheWorld() {
    return MACHINES.stream()
        .map(
            machine ->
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
    Set<String> imported = QUORATE.stream().map(ArchitectureTest::module).collect(toSet());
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

  /** Use {@link org.quorate.model.io.DurableFile}, which cleans up and syncs as the place needs. */
  @Test
  void filesAreReplacedThroughDurableFile() {
    Set<String> renaming = Set.of("java.nio.file.Files.move", "java.io.File.renameTo");
    assertThat(callers(installed(), renaming::contains))
        .filteredOn(name -> !name.equals("DurableFile"))
        .containsExactlyInAnyOrderElementsOf(RENAME_FILES.keySet());
  }

  /** Use {@link org.quorate.model.process.Program}, which limits time and output. */
  @Test
  void programsAreRunThroughProgram() {
    assertThat(
            callers(
                installed(),
                target ->
                    target.startsWith("java.lang.ProcessBuilder.")
                        || target.equals("java.lang.Runtime.exec")))
        .filteredOn(name -> !name.equals("Program"))
        .containsExactlyInAnyOrderElementsOf(START_PROCESSES.keySet());
  }

  /** The simple names of the classes that use a method, given as {@code class.name}. */
  private static List<String> callers(Stream<JavaClass> types, Predicate<String> method) {
    return types
        .flatMap(type -> type.getCodeUnitAccessesFromSelf().stream())
        .filter(call -> method.test(call.getTargetOwner().getName() + "." + call.getName()))
        .map(call -> topLevel(call.getOriginOwner()))
        .distinct()
        .map(JavaClass::getSimpleName)
        .toList();
  }

  @Test
  void apiHoldsOnlyTransportDeclarationsAndNamedAdapters() {
    assertThat(
            api()
                .filter(type -> type.isTopLevelClass() && !type.getName().endsWith(".package-info"))
                .filter(type -> !API_INFRASTRUCTURE.matcher(type.getPackageName()).matches())
                .filter(type -> !API_DECLARATIONS.matcher(type.getSimpleName()).matches())
                .map(type -> type.getName().substring("org.quorate.api.".length())))
        .containsExactlyInAnyOrderElementsOf(API_ADAPTERS);
  }

  /** A handler calls a domain module, which edits the file or runs the program. */
  @Test
  void apiChangesNoFileAndRunsNoProgram() {
    Pattern changing =
        Pattern.compile(
            String.join(
                "|",
                "java.nio.file.Files.(copy|create|delete|move|new.*(Writer|OutputStream)|set|write).*",
                "org.quorate.model.io.DurableFile..*",
                "org.quorate.model.process.Program..*",
                "org.quorate.model.tree.SectionFile.edit",
                "org.quorate.model.tree.Tree.(directories|makeDirectory|move|remove|touch|write)"));
    assertThat(callers(api(), changing.asMatchPredicate()))
        .containsExactlyInAnyOrderElementsOf(API_CHANGES_FILES.keySet());
  }

  /** NullAway checks only the packages that are marked. */
  @Test
  void everyInstalledPackageIsNullMarked() {
    assertThat(
            installed()
                .map(JavaClass::getPackage)
                .distinct()
                .filter(one -> !one.isAnnotatedWith(NullMarked.class))
                .map(JavaPackage::getName))
        .isEmpty();
  }

  private static Stream<JavaClass> api() {
    return QUORATE.stream().filter(type -> module(type).equals("api"));
  }

  private static JavaClass topLevel(JavaClass type) {
    return type.getEnclosingClass().map(ArchitectureTest::topLevel).orElse(type);
  }

  private static String module(JavaClass type) {
    return type.getPackageName().split("\\.")[2];
  }

  /** A handler that checked privileges by itself would make the method table untrue. */
  @Test
  void onlyPermissionRulesRequirePrivileges() {
    noClasses()
        .that()
        .haveSimpleNameNotEndingWith("Rights")
        .should()
        .callMethod("org.quorate.api.Call", "require", "java.lang.String", "[Ljava.lang.String;")
        .check(QUORATE);
  }

  /** Use {@link org.quorate.model.io.ReadLimit}, so that no input can exhaust a daemon's heap. */
  @Test
  void nothingIsReadIntoMemoryWithoutASizeLimit() {
    Set<String> unlimited = Set.of("readAllBytes", "readAllLines", "readString", "readAllAsString");
    assertThat(
            installed()
                .flatMap(type -> type.getCodeUnitAccessesFromSelf().stream())
                .filter(call -> call.getTargetOwner().getPackageName().startsWith("java."))
                .filter(call -> unlimited.contains(call.getName()))
                .map(JavaAccess::getDescription))
        .isEmpty();
  }

  /** The generated {@code toString} of a record prints every component. */
  @Test
  void recordsDoNotPrintSecrets() {
    record Leaky(String user, Optional<String> password, PrivateKey key) {}
    assertThat(printedSecrets(Stream.of(new ClassFileImporter().importClass(Leaky.class))))
        .hasSize(2);
    assertThat(printedSecrets(installed()))
        .as("use org.quorate.model.Secret, or declare toString")
        .isEmpty();
  }

  private static List<String> printedSecrets(Stream<JavaClass> types) {
    return types
        .filter(JavaClass::isRecord)
        .filter(type -> type.getMethod("toString").getModifiers().contains(JavaModifier.FINAL))
        .flatMap(type -> type.getFields().stream())
        .filter(ArchitectureTest::printsASecret)
        .map(JavaField::getFullName)
        .toList();
  }

  private static boolean printsASecret(JavaField field) {
    Set<JavaClass> types = field.getType().getAllInvolvedRawTypes();
    boolean key =
        types.stream()
            .anyMatch(
                type ->
                    type.isAssignableTo(PrivateKey.class) || type.isAssignableTo(SecretKey.class));
    boolean text = types.stream().anyMatch(type -> type.isEquivalentTo(String.class));
    return !field.getModifiers().contains(JavaModifier.STATIC)
        && (key
            || (text
                && field
                    .getName()
                    .matches("(?i).*(password|secret|token|ticket|csrf|hash|keyring)(e?s)?")));
  }

  private static Stream<JavaClass> installed() {
    return QUORATE.stream().filter(type -> !TOOLS.matcher(type.getPackageName()).matches());
  }

  private static String[] forbidden(String room, List<String> mayUse) {
    return MAY_USE.keySet().stream()
        .filter(other -> !other.equals(room) && !mayUse.contains(other))
        .map(other -> "org.quorate." + other + "..")
        .toArray(String[]::new);
  }
}
