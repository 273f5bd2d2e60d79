package org.quorate.api.daemon;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.quorate.api.MethodSet;
import org.quorate.api.backup.VerifyMethods;
import org.quorate.api.ceph.CephMethods;
import org.quorate.api.storage.ImportMethods;
import org.quorate.api.storage.StorageMethods;
import org.quorate.api.storage.TemplateMethods;
import org.quorate.api.wiring.GuestModulesWiring;
import org.quorate.backup.verify.ArchiveConfigs;
import org.quorate.ceph.CephFile;
import org.quorate.ceph.CephNode;
import org.quorate.ceph.DaemonSafetyCheck;
import org.quorate.ceph.MonitorStandbyService;
import org.quorate.cluster.status.GuestConfigs;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.container.catalog.DebianTemplate;
import org.quorate.container.catalog.TemplateCatalog;
import org.quorate.container.catalog.TemplateMirrors;
import org.quorate.container.edit.OrphanedVolumes;
import org.quorate.guest.volume.Allocation;
import org.quorate.storage.NameClaim;
import org.quorate.storage.block.ProgramRunner;
import org.quorate.storage.download.AddressGuard;
import org.quorate.storage.mount.ExpectedMounts;
import org.quorate.storage.node.NewDirectories;
import org.quorate.storage.node.StorageStatus;
import org.quorate.storage.node.Storages;
import org.quorate.storage.usage.PreallocatedDisks;
import org.quorate.storage.usage.VolumeOwners;

/** Builds the storages of this node and the management of Ceph. */
final class StorageWiring {
  private final NodeContext node;
  private final Storages storages;
  private final VolumeOwners owners;
  private final StorageMethods storageMethods;
  private final TemplateMirrors mirrors;
  private final TemplateCatalog templates;
  private final DebianTemplate debian;
  private final CephNode ceph;
  private final MonitorStandbyService cephMonitors;

  StorageWiring(NodeContext node, GuestConfigs configs) {
    this.node = node;
    Path etcPve = node.settings().etcPve();
    storages =
        new Storages(
            etcPve.resolve("storage.cfg"),
            node.name(),
            ExpectedMounts.ofHost(Optional.of(node.settings().state())),
            ArchiveConfigs::read);
    owners = new VolumeOwners(configs::texts);
    NewDirectories directories = new NewDirectories(storages, node.settings().state());
    NameClaim unrecorded =
        Allocation.unrecorded(node.journal(), Allocation.KIND, OrphanedVolumes.KIND);
    storageMethods =
        new StorageMethods(
            storages,
            node.tree(),
            node.lock(),
            owners::user,
            new StorageStatus(storages, node.name(), Optional.of(directories)),
            volume -> unrecorded.claim(volume) && storages.reservations().isFree(volume));
    debian =
        new DebianTemplate(
            storages, node.tree(), node.settings().state(), DebianTemplate.MMDEBSTRAP);
    mirrors = new TemplateMirrors(node.tree(), node.lock());
    templates =
        new TemplateCatalog(
            mirrors, node.tree(), storages, node.settings().state(), AddressGuard.THIS_NODE);
    ceph =
        new CephNode(
            node.name(),
            etcPve,
            Path.of("/"),
            new CephFile(node.tree(), node.lock()),
            ProgramRunner.REAL);
    cephMonitors =
        new MonitorStandbyService(
            ceph,
            node.runDirectory(),
            () -> {
              ClusterInfo here = node.clusterFs().info();
              return !here.clustered() || here.quorate();
            });
  }

  Storages storages() {
    return storages;
  }

  StorageStatus status() {
    return storageMethods.storageStatus();
  }

  CephNode ceph() {
    return ceph;
  }

  DaemonSafetyCheck cephSafety() {
    return new DaemonSafetyCheck(ceph);
  }

  List<MethodSet> methods(GuestModulesWiring guests) {
    return List.of(
        storageMethods,
        new CephMethods(ceph, StorageMethods.storageFile(node.tree(), node.lock())),
        new TemplateMethods(mirrors, templates, debian),
        new VerifyMethods(storages),
        new ImportMethods(
            storages,
            guests.vms.driver,
            guests.vms.volumes.diskImport,
            guests.vms.ovf,
            owners::user,
            new PreallocatedDisks(node.tree(), node.lock())));
  }

  void start() {
    Duration interval = MonitorStandbyService.CHECK_INTERVAL;
    node.scheduler().watching("ceph-monitor-standby", interval, interval, cephMonitors::poll);
    node.scheduler()
        .after(
            "template-indexes",
            TemplateCatalog.FIRST_REFRESH,
            TemplateCatalog.REFRESH_INTERVAL,
            templates::refresh);
  }
}
