package org.quorate.migration.offline;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.quorate.blocks.Mirrors;
import org.quorate.blocks.tls.TlsDirectory;
import org.quorate.guest.volume.CurrentDisks;
import org.quorate.migration.MigrationOptions;
import org.quorate.migration.departure.OutgoingGuest;
import org.quorate.migration.disks.CopiedDisks;
import org.quorate.migration.nodes.DiskRequest;
import org.quorate.migration.nodes.TargetNode;
import org.quorate.migration.replication.source.ReplicatedDisks;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.net.Cidr;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.vm.config.Drive;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.volume.ConfiguredDisks;
import org.quorate.vm.volume.DiskCopy;

/** One stopped VM's migration on its source: its disks go over NBD, to any type of storage. */
final class OutgoingVm extends OutgoingGuest<VmConfig> {
  private final OfflineMigration parts;
  private final boolean forHa;

  /** What the target has to allocate, by option; filled by {@link #route}. */
  private final SortedMap<String, DiskRequest> requests = new TreeMap<>();

  OutgoingVm(
      OfflineMigration parts,
      VmId vmid,
      NodeName target,
      MigrationOptions options,
      boolean forHa,
      Progress progress) {
    super(parts.departures(), vmid, target, options, progress);
    this.parts = parts;
    this.forHa = forHa;
  }

  @Override
  protected void requireReleased() throws IOException {
    if (parts.processes().findUnlessEnded(vmid).isPresent()) {
      throw new Refused(
          Message.of(
              "migration.not-stopped",
              "VM {vmid} is running: shut it down for an offline migration",
              vmid));
    }
  }

  @Override
  protected Route route(VmConfig config) throws IOException, InterruptedException {
    boolean replicated = node.conditions().syncsReplica(vmid, config, there);
    Set<String> notCopied =
        replicated
            ? ReplicatedDisks.of(node.storages(), vmid, config, there).keys(config)
            : new MigrationToDisks(node, new CurrentDisks(parts.settings(), node.storages()))
                .prepare(vmid, config, there, options, forHa, progress);
    if (replicated || notCopied.isEmpty()) {
      node.conditions().requireDisks(vmid, config, there, options);
    }
    requests.putAll(
        new CopiedDisks(node.storages(), options.storages(), notCopied).rooms(vmid, config));
    List<VolumeId> copied =
        requests.keySet().stream().map(key -> ConfiguredDisks.volume(config, key)).toList();
    return new Route(copied, replicated, !copied.isEmpty());
  }

  @Override
  protected Set<VolumeId> volumes(VmConfig config) {
    return ConfiguredDisks.references(config);
  }

  @Override
  protected void allocate() throws IOException {
    node.cluster().target(there).allocateDisks(migration, requests);
  }

  @Override
  protected void copy(VmConfig config) throws IOException, InterruptedException {
    TargetNode target = node.cluster().target(there);
    String address =
        fallback()
            .map(network -> network.text())
            .or(() -> node.cluster().address(there))
            .orElseThrow(() ->
                new Refused(
                    Message.of(
                        "migration.target-address-unknown",
                        "cannot determine the address of node '{node}'",
                        there)));
    int port = target.openDisks(migration, fallback().map(Cidr::toString));
    var peer = new Mirrors.Peer(address, port, there.value(), target.zeroedDisks(migration));
    for (String key : requests.keySet()) {
      send(config, key, peer);
    }
    target.confirmDisks(migration);
  }

  private void send(VmConfig config, String key, Mirrors.Peer peer)
      throws IOException, InterruptedException {
    Drive drive = Drive.of(key, config.get(key).orElseThrow()).orElseThrow();
    if (drive.isSeed()) {
      return; // the other node writes it
    }
    VolumeId id = drive.volume().orElseThrow();
    Volume volume =
        node.storages().find(id).orElseThrow(() -> new IOException("'" + id + "' does not exist"));
    progress.line(key + ": copying '" + id + "' to node '" + peer.name() + "' (NBD, TLS)");
    DiskCopy copy = parts.diskCopy();
    try (DiskCopy.Source source = copy.open(volume, Optional.empty());
        TlsDirectory identity = parts.settings().identity()) {
      copy.send(key, source.arguments(), peer, identity, options.bytesPerSecond(), progress);
    }
  }
}
