package org.quorate.dist;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.dist.ProductClasses.QUORATE;
import static org.quorate.dist.ProductClasses.callers;
import static org.quorate.dist.ProductClasses.module;

import com.tngtech.archunit.core.domain.JavaClass;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Keeps domain logic out of {@code api}, and privilege checks out of its handlers. */
class ApiBoundaryTest {
  /** The packages of {@code api} for the method table, transport, schema and disclosure rules. */
  private static final Pattern API_INFRASTRUCTURE =
      Pattern.compile(
          "org\\.quorate\\.api(\\.(console|disclosure|forward|local|remote\\.link|rest|schema))?");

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
          "firewall.FileScope",
          "ha.HaMethod",
          "remote.replicas.ReplicaPointRow",
          "remote.replicas.ReplicaRow",
          "host.ProductVersion",
          "overview.CoalescedRead",
          "overview.ResponseCache",
          "qemu.AgentCommands",
          "guests.BandwidthLimit",
          "guests.GuestTasks",
          "guests.ObstacleAnswer",
          "guests.MigrationTargets",
          "guests.PendingOption",
          "guests.SnapshotRow",
          "guests.StatusRow",
          "qemu.GuestCheck",
          "qemu.GuestOptions",
          "qemu.AgentResult",
          "qemu.CommonCpuModel",
          "qemu.MigrationEstimate",
          "qemu.QemuCommandAnswer",
          "qemu.TargetVolume",
          "qemu.VmMigrationTargets",
          "qemu.VmStatusAnswer",
          "lxc.ContainerLink",
          "lxc.ContainerRow",
          "lxc.MountUsage",
          "storage.OfferedTemplate",
          "storage.TemplateMirrorRow",
          "storage.ExportedImage",
          "access.FactorRow",
          "access.LoginAnswer",
          "access.UserFactors",
          "ceph.CephProblem",
          "ceph.StretchStatus",
          "ceph.TiebreakerSetup",
          "cluster.IssuedJoinToken",
          "cluster.QDeviceSetupAnswer",
          "overview.ClusterStatusRow",
          "overview.FileNoticeRow",
          "storage.ImportMetadata",
          "storage.PruneMark",
          "storage.StorageVolume",
          "tasks.NodeOperations",
          "tasks.TaskLogLine",
          "tasks.TaskState",
          "unsupported.KindNames",
          // Rules that depend on the caller.
          "overview.ResourceVisibility",
          "overview.RemovalWarnings",
          "overview.SettingWarnings",
          "rights.BackupAccess",
          "guests.BelongingWarnings",
          "guests.GuestRuleWarnings",
          "remote.admission.GuestAdmission",
          "remote.pairing.RemotePeers",
          "reserve.ReserveQuotas",
          // Ports of other modules that are implemented by requests to other nodes.
          "backup.RemoteBackups",
          "bulk.RootRequests",
          "bulk.RemoteShutdown",
          "bulk.RemoteTask",
          "ceph.CephDelegation",
          "cluster.NodeReports",
          "firewall.RemoteFirewalls",
          "history.RemoteGuestNodes",
          "metrics.RemoteMetrics",
          "qemu.MigrationCluster",
          "qemu.RemoteTargetNode",
          "lxcnodes.RemoteContainerTarget",
          "lxcnodes.StreamAnswer",
          "remote.plans.ClusterGuests",
          "remote.plans.TestLinkDialer",
          "remote.plans.TestNetworksOfNodes",
          "remote.replicas.ClusterReplicas",
          "remote.syncs.ClusterSyncs",
          "replication.ReplicaHostClient",
          "remote.ownership.LocalCluster",
          "update.RemoteNodes",
          "validation.RootCalls",
          // Adapters between modules that must not depend on each other.
          "bulk.HaBulkControl",
          "remote.migration.MigratedGuestRegistry",
          "remote.plans.PlanStartOrder",
          "remote.replicas.LocalActivation",
          "remote.pairing.OwnEndpoint",
          "remote.pairing.RemoteAccounts",
          "ha.IdleGuests",
          "history.ConfigBackups",
          "daemon.FilteredGuests",
          "daemon.FirewallPeers",
          "daemon.LocalGuestStates",
          "daemon.MigratedConnections",
          "daemon.NodeState",
          "guests.FirstStart",
          "guests.GuestRegistrations",
          "guests.GuestStarter",
          "overview.NoticeSources",
          "qemu.MigrationObstacles",
          "qemu.PublishedMachines",
          "qemu.RestoreHandler",
          // The daemon, and its counterpart on a Proxmox VE host.
          "beside.BesideProxmoxVe",
          "daemon.ApiDaemon",
          "daemon.ApiSettings",
          "daemon.ClusterLog",
          "daemon.HttpsEndpoint",
          "daemon.NodeContext",
          "wiring.RehearsalMonitor",
          "wiring.StartRehearsal");

  /** The classes of {@code api} that change files, and which. */
  private static final Map<String, String> API_CHANGES_FILES =
      Map.of(
          "LocalServer",
          "the local socket",
          "StartRehearsal",
          "a scratch directory",
          "RehearsalMonitor",
          "its socket there");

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
                "org.quorate.host.command.HostCommands.(output|run|runToEnd)",
                "org.quorate.model.io.DurableFile..*",
                "org.quorate.tree.batch.ReplicatedWrite..*",
                "org.quorate.linux.process.CommandRunner.run",
                "org.quorate.linux.process.Program..*",
                "org.quorate.tree.SectionFile.edit",
                "org.quorate.tree.Tree.(directories|makeDirectory|move|remove|touch|write)",
                "org.quorate.storage.block.ProgramRunner.(run|runToEnd)"));
    assertThat(callers(api(), changing.asMatchPredicate()))
        .containsExactlyInAnyOrderElementsOf(API_CHANGES_FILES.keySet());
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

  private static Stream<JavaClass> api() {
    return QUORATE.stream().filter(type -> module(type).equals("api"));
  }
}
