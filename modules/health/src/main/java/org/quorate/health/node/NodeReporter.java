package org.quorate.health.node;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.quorate.cluster.drift.Drift;
import org.quorate.cluster.drift.NodeDrift;
import org.quorate.cluster.link.HostInterfaces;
import org.quorate.cluster.link.LinkInterface;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.clusterfs.client.status.CompressedJson;
import org.quorate.ha.files.ParseCache;
import org.quorate.ha.loss.NodeInterfaces;
import org.quorate.health.run.Sample;
import org.quorate.health.run.SampleBatch;
import org.quorate.linux.kernel.NetworkChanges;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.config.FileNotice;
import org.quorate.operations.schedule.Scheduler;

/** Publishes this node's {@link NodeReport}. A reading that hangs leaves out only its own part. */
public final class NodeReporter {
  static final Duration INTERVAL = Duration.ofSeconds(5);
  private static final Duration SLOW = Duration.ofSeconds(30);
  private static final Duration WAIT = Duration.ofSeconds(1);

  /** Keeps the report within the size of a status value. */
  private static final int NOTICES_MAX = 50;

  /** Finding the notices lists the files of all storages. */
  private static final Duration NOTICES_INTERVAL = Duration.ofMinutes(1);

  /** Receives a status value. */
  @FunctionalInterface
  public interface Publisher {
    void publish(String key, byte[] value) throws IOException;
  }

  private final NodeName node;
  private final ClusterView cluster;
  private final Publisher publisher;
  private final ReportingNodes reporting;
  private final InstantSource clock;
  private final String runningVersion;
  private final Sample<String> version;
  private final Sample<Message> reboot;
  private final Sample<NodeReport.DiskSpace> disk;
  private final Sample<List<NodeReport.PeerLink>> links;
  private final Sample<List<LinkInterface>> interfaces;
  private final Sample<NodeInterfaces> networks;
  private final Sample<Message> name;
  private final Sample<String> refusal;
  private final Sample<List<Drift>> drift;
  private final Sample<List<NodeReport.ReplicationStatus>> replication;
  private final Sample<List<FileNotice>> notices;

  /** What the previous round published, without measurements; empty if it published nothing. */
  private List<?> justPublished = List.of();

  /** Whether this round reads the latencies: every second one, and each after a skipped one. */
  private volatile boolean measuring;

  /** The status value that was published last. */
  private byte[] lastValue = new byte[0];

  /** The report of the last round, if that was skipped. */
  private volatile Optional<NodeReport> withheld = Optional.empty();

  private final ParseCache<NodeInterfaces, byte[]> encodedNetworks = new ParseCache<>();

  /**
   * @param jobs the rows of this node's replication jobs
   * @param files the notices about this node's files outside /etc/pve
   */
  public NodeReporter(
      NodeName node,
      HostReadings host,
      Callable<List<NodeReport.ReplicationStatus>> jobs,
      Callable<List<FileNotice>> files,
      ClusterView cluster,
      Publisher publisher,
      ReportingNodes reporting,
      InstantSource clock)
      throws IOException {
    this.node = node;
    this.cluster = cluster;
    this.publisher = publisher;
    this.reporting = reporting;
    this.clock = clock;
    runningVersion = host.version();
    version = sample("version", host::version);
    reboot = sample("reboot", host::rebootReason);
    disk = sample("root-disk", host::rootDisk);
    LinkReadings corosync = new LinkReadings();
    links = sample("links", () -> corosync.read(cluster.info(), measuring));
    Callable<List<LinkInterface>> ofLinks =
        () -> cluster.info().clustered() ? host.interfaces(node) : List.of();
    interfaces = sample("interfaces", onNetworkChange(host, cluster, ofLinks));
    networks =
        sample(
            "networks", onNetworkChange(host, cluster, () -> HostInterfaces.read(ofLinks.call())));
    notices = sample("notices", () -> files.call().stream().limit(NOTICES_MAX).toList());
    NodeDrift unapplied = host.drift();
    drift =
        sample(
            "drift",
            () -> unapplied.read(node, cluster.info().clustered(), cluster.settingsVersion()));
    name = sample("host-name", () -> HostReadings.nameProblem(node));
    refusal = sample("refusal", () -> cluster.refusal().orElse(""));
    replication = sample("replication", jobs);
  }

  private static <T> Callable<T> onNetworkChange(
      HostReadings host, ClusterView cluster, Callable<T> read) {
    return new NetworkReading<>(
        new NetworkChanges()::mayHaveChanged,
        () -> host.networkSettings(cluster.info().clustered()),
        read);
  }

  private static <T> Sample<T> sample(String name, Callable<T> read) {
    return new Sample<>("report-" + name, read, System::nanoTime);
  }

  /**
   * @param statusPublished whether this daemon has published the node's guests and storages. Other
   *     nodes believe those as soon as there is a report, so none is published before.
   */
  public void schedule(Scheduler scheduler, Callable<Boolean> statusPublished) {
    scheduler
        .every(
            "health-report",
            INTERVAL,
            () -> {
              if (statusPublished.call()) {
                publish();
              }
            })
        .deferrable();
  }

  /** One round. Every node parses each report, so an unchanged one skips every other round. */
  public void publish() throws IOException, InterruptedException {
    Object nodes = cluster.info().nodes();
    measuring = !measuring || justPublished.isEmpty();
    List<Sample<?>> samples =
        List.of(
            version, reboot, disk, links, name, replication, drift, refusal, interfaces, networks);
    List<Sample<?>> costly = List.of(name, interfaces, networks);
    SampleBatch.run(batch ->
        samples.forEach(sample ->
            batch.refresh(sample, nodes, costly.contains(sample) ? SLOW : Duration.ZERO, false)));
    notices.refresh(nodes, NOTICES_INTERVAL); // not awaited: a later report has it
    long deadlineNs = System.nanoTime() + WAIT.toNanos();
    for (Sample<?> sample : samples) {
      sample.await(deadlineNs);
    }
    NodeReport report =
        new NodeReport(
            clock.millis(),
            runningVersion,
            value(version, nodes),
            value(reboot, nodes),
            value(disk, nodes),
            value(links, nodes),
            value(name, nodes),
            value(replication, nodes),
            value(notices, nodes),
            value(drift, nodes),
            value(refusal, nodes),
            value(interfaces, nodes));
    List<?> content = List.of(nodes, report.withoutMeasurements(), value(networks, nodes));
    boolean repeated = content.equals(justPublished) && isPublished(NodeReport.KEY, lastValue);
    withheld = repeated ? Optional.of(report) : Optional.empty();
    justPublished = List.of();
    if (repeated) {
      return;
    }
    publishNetworks(nodes);
    lastValue = encode(report);
    publisher.publish(NodeReport.KEY, lastValue);
    justPublished = content;
  }

  /** At shutdown: makes up for a skipped round, which would shorten the time for a restart. */
  public void flush() throws InterruptedException {
    NodeReport report = withheld.orElse(null);
    if (report != null) {
      Sample<Boolean> last =
          sample(
              "flush",
              () -> {
                publisher.publish(NodeReport.KEY, encode(report));
                return true;
              });
      last.refresh(node, Duration.ZERO);
      last.await(System.nanoTime() + WAIT.toNanos());
    }
  }

  private byte[] encode(NodeReport report) {
    byte[] bytes = CompressedJson.codedBytes(report);
    if (bytes.length > CompressedJson.MAX_BYTES) {
      return CompressedJson.codedBytes(report.withoutReplication());
    }
    reporting.expect(bytes, report);
    return bytes;
  }

  private boolean isPublished(String key, byte[] value) {
    return Arrays.equals(value, cluster.published(node, key).orElse(null));
  }

  /** They rarely change, so they have a status value of their own. */
  private void publishNetworks(Object nodes) throws IOException {
    Optional<NodeInterfaces> current = value(networks, nodes);
    if (current.isEmpty()) {
      return;
    }
    byte[] networksValue = encodedNetworks.of(current.get(), CompressedJson::bytes);
    if (networksValue.length <= CompressedJson.MAX_BYTES
        && !isPublished(NodeInterfaces.KEY, networksValue)) {
      publisher.publish(NodeInterfaces.KEY, networksValue);
    }
  }

  private static <T> Optional<T> value(Sample<T> sample, Object context) {
    return sample.valid(context, SLOW).flatMap(Sample.Reading::value);
  }
}
