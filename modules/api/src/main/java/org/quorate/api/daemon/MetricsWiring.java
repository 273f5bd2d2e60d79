package org.quorate.api.daemon;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.quorate.api.MethodSet;
import org.quorate.api.host.ProductVersion;
import org.quorate.api.metrics.ExportMethods;
import org.quorate.api.metrics.MetricMethods;
import org.quorate.api.metrics.RemoteMetrics;
import org.quorate.api.metrics.RrdMethods;
import org.quorate.api.wiring.GuestModulesWiring;
import org.quorate.cluster.status.ClusterResources;
import org.quorate.host.status.HostStatus;
import org.quorate.metrics.Metrics;
import org.quorate.metrics.query.GuestHistory;
import org.quorate.metrics.store.MetricStore;
import org.quorate.model.VmId;
import org.quorate.tree.FormerGuests;
import org.quorate.tree.Mount;
import org.quorate.tree.identity.GuestIdentities;

/** Builds the metric history of this node, its queries and the metric servers. */
final class MetricsWiring implements AutoCloseable {
  private final NodeContext node;
  private final Metrics metrics;

  MetricsWiring(
      NodeContext node, GuestModulesWiring guests, ClusterResources resources, HostStatus host) {
    this.node = node;
    ApiSettings settings = node.settings();
    MetricStore store =
        MetricStore.open(
            settings.state().resolve("rrd"),
            () -> existingGuests(guests, settings.etcPve()),
            node.clock(),
            new GuestIdentities(settings.etcPve()));
    metrics =
        Metrics.of(
            store,
            node.tree(),
            node.lock(),
            new Metrics.Sources(
                node.name(),
                new RemoteMetrics(node.members()::others, node.https()),
                name -> withHostMetrics(resources.of(name), host),
                new GuestHistory.Options() {
                  @Override
                  public String of(VmId vmid, String option) throws IOException {
                    return option(guests, vmid, option);
                  }

                  @Override
                  public FormerGuests former(VmId vmid) throws IOException {
                    return FormerGuests.read(node.tree(), vmid);
                  }
                },
                () ->
                    Map.of(
                        "service.name",
                        "proxmox-ve",
                        "service.version",
                        ProductVersion.VERSION,
                        "proxmox.cluster",
                        node.members().clusterName().orElse(""),
                        "proxmox.node",
                        node.name().value())),
            node.clock());
  }

  /** The row of this node gets what it does not publish to the cluster. */
  private List<Map<String, Object>> withHostMetrics(
      List<Map<String, Object>> rows, HostStatus host) {
    rows.stream()
        .filter(row -> row.get("id") instanceof String id && id.equals("node/" + node.name()))
        .forEach(row -> host.metrics().forEach(row::putIfAbsent));
    return rows;
  }

  MetricStore store() {
    return metrics.store();
  }

  boolean hasEnabledServer() {
    return metrics.sender().hasEnabledServer();
  }

  List<MethodSet> methods(Runnable scraped) {
    return List.of(
        new RrdMethods(metrics.store(), metrics.guests()),
        new MetricMethods(metrics.servers()),
        new ExportMethods(metrics.export(), scraped));
  }

  void schedule() {
    metrics.schedule(node.scheduler(), node.clusterClock()::agrees);
  }

  @Override
  public void close() {
    metrics.store().close();
  }

  /** Refused for a guest that this node does not have. */
  private static String option(GuestModulesWiring guests, VmId vmid, String key)
      throws IOException {
    var container = guests.containers.store.read(vmid);
    return (container.isPresent()
            ? container.get().get(key)
            : guests.vms.runtime.store.require(vmid).get(key))
        .orElse("");
  }

  /** An unmounted /etc/pve shows no guests, which must not be taken as fact. */
  private static Set<VmId> existingGuests(GuestModulesWiring guests, Path etcPve)
      throws IOException {
    if (!Mount.isAt(etcPve)) {
      throw new IOException(etcPve + " is not mounted");
    }
    return guests.vms.runtime.store.everywhere().keySet();
  }
}
