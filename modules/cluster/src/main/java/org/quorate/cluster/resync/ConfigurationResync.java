package org.quorate.cluster.resync;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.quorate.cluster.config.ClusterFiles;
import org.quorate.cluster.config.ClusterState;
import org.quorate.clusterfs.CorosyncConfRule;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.corosync.conf.CorosyncConf;
import org.quorate.corosync.conf.CorosyncText;
import org.quorate.corosync.conf.InvalidConf;
import org.quorate.corosync.renewal.Renewal;
import org.quorate.corosync.renewal.RenewalReport;
import org.quorate.corosync.renewal.RenewalVerdict;
import org.quorate.corosync.status.IsolationReason;
import org.quorate.corosync.validation.ConfValidator;
import org.quorate.host.system.Services;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.io.ErrorText;
import org.quorate.operations.schedule.Scheduler;
import org.quorate.operations.schedule.UnchangedInputs;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Updates a node that was offline while the cluster changed its corosync.conf: Corosync rejects a
 * node with an older one. While this node has no quorum it queries the others and follows the
 * decision of {@link Renewal}. A file with which Corosync cannot start is replaced in the same way.
 */
public final class ConfigurationResync {
  private static final Logger LOG = LoggerFactory.getLogger(ConfigurationResync.class);

  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);

  /** Longer than Corosync takes to join, and than most of its brief outages. */
  static final Duration GRACE_PERIOD = Duration.ofSeconds(10);

  /** Other offline nodes may return at any time. */
  static final Duration QUERY_INTERVAL = Duration.ofSeconds(20);

  /** A removed node may have been added again. */
  static final Duration QUERY_INTERVAL_WHEN_REMOVED = Duration.ofMinutes(5);

  private final ClusterFiles files;
  private final Services services;
  private final ClusterState state;
  private final MemberPoll others;
  private final ConfValidator validator;
  private final IsolationReason isolation;

  /** When the next query is due, on the monotonic clock; reset while there is quorum. */
  private long nextQuestionMs = Long.MIN_VALUE;

  /**
   * @param query reaches the other nodes' APIs
   * @param run where {@code pvecm status} reads why this node cannot join
   */
  public ConfigurationResync(
      ClusterFiles files, Services services, ClusterState state, AddressedQuery query, Path run) {
    this.files = files;
    this.validator = files.validator().cached(System::nanoTime);
    this.services = services;
    this.state = state;
    this.others = new MemberPoll(query);
    this.isolation = new IsolationReason(run);
  }

  /**
   * Checks once; queries the other nodes and acts when that is due.
   *
   * @return whether this node has quorum, so that nothing is left to do
   */
  boolean check(long nowMs) throws InterruptedException {
    ClusterInfo info;
    try {
      info = state.now();
    } catch (IOException away) {
      return false; // quorate-clusterfs is starting, or logs its own reason for failing
    }
    try {
      if (!info.clustered() || info.quorate()) {
        nextQuestionMs = Long.MIN_VALUE;
        isolation.over();
        return true;
      } else if (nextQuestionMs == Long.MIN_VALUE) {
        nextQuestionMs = nowMs + GRACE_PERIOD.toMillis();
      } else if (nowMs >= nextQuestionMs) {
        nextQuestionMs = nowMs + QUERY_INTERVAL.toMillis();
        nextQuestionMs = nowMs + ask(info).toMillis();
      }
    } catch (IOException | InvalidInput failed) {
      LOG.warn("cannot update this node's corosync.conf: {}", ErrorText.describe(failed));
    }
    return false;
  }

  /** Returns the delay until the next query. */
  private Duration ask(ClusterInfo info) throws IOException, InterruptedException {
    byte[] local =
        files.local().orElseThrow(() -> new IOException(files.localConf() + " does not exist"));
    Optional<String> error = knownError(local);
    if (error.isPresent()) {
      repair(local, error.get(), info);
      return QUERY_INTERVAL;
    }
    CorosyncConf own = CorosyncConf.parse(local);
    List<RenewalReport> reports = others.ask(own, info);
    String versions = "corosync.conf of this node is version " + version(own.configVersion());
    switch (Renewal.judge(own, info.node(), info.nodeid(), reports)) {
      case RenewalVerdict.Current() -> reportUntrusted(own);
      case RenewalVerdict.Take(CorosyncConf newer, NodeName from) ->
          take(own.configVersion(), newer, from);
      case RenewalVerdict.Undecided(long newest, String why) ->
          say(
              versions
                  + "; another node has version "
                  + version(newest)
                  + ", which was not adopted: "
                  + why
                  + ". This node keeps polling the others; to resolve it manually, copy"
                  + " /etc/corosync/corosync.conf from the correct node to this one and run 'systemctl"
                  + " restart corosync'");
      case RenewalVerdict.Removed(long version, NodeName from) -> {
        String sentence =
            "this node was removed from the cluster '"
                + own.clusterName()
                + "': "
                + versions
                + ", and "
                + from
                + " has version "
                + version(version)
                + ", which does not list it. Corosync is stopped on this node: power off the host"
                + " permanently, or rejoin with 'pvecm add "
                + from
                + "'";
        if (isolation.becauseRemoved(sentence)) {
          LOG.warn("{}", sentence);
        }
        services.stop(Services.COROSYNC);
        return QUERY_INTERVAL_WHEN_REMOVED;
      }
    }
    return QUERY_INTERVAL;
  }

  private void reportUntrusted(CorosyncConf own) throws IOException {
    Optional<NodeName> renewed = others.withLaterAuthority();
    if (renewed.isPresent()) {
      // No member misses a renewal. The certificate cannot be verified, so Corosync keeps running.
      String sentence =
          "this node was removed from the cluster '%s': %s has a later CA than this node. Power off the host permanently, or rejoin with 'pvecm add %s'"
              .formatted(own.clusterName(), renewed.get(), renewed.get());
      if (isolation.becauseRemoved(sentence)) {
        LOG.warn("{}", sentence);
      }
      return;
    }
    Map<NodeName, String> untrusted = others.untrusted();
    if (untrusted.isEmpty()) {
      isolation.over();
      return;
    }
    say(
        untrusted.entrySet().stream()
                .map(node -> node.getKey() + " answers, but TLS fails: " + node.getValue())
                .collect(Collectors.joining("; "))
            + ". This node cannot ask there whether its corosync.conf is outdated: check the clocks, and compare /etc/corosync/corosync.conf by hand");
  }

  /** A test without a verdict must not keep the node from asking for a newer file. */
  private Optional<String> knownError(byte[] conf) {
    try {
      return validator.error(conf).map(Message::text);
    } catch (IOException unknown) {
      LOG.warn("{}", ErrorText.describe(unknown));
      return Optional.empty();
    }
  }

  private void repair(byte[] local, String error, ClusterInfo info)
      throws IOException, InterruptedException {
    say(
        "Corosync cannot start with "
            + files.localConf()
            + ": "
            + error
            + ". This node adopts a valid file from the other nodes. If none has one, correct the file on one node, increment its config_version, and run 'systemctl restart corosync' there");
    InvalidConf invalid = new InvalidConf(local);
    CorosyncConf own = invalid.outline();
    List<RenewalReport> reports =
        others.ask(own, info).stream().map(this::withoutInvalidFile).toList();
    if (Renewal.judge(own, info.node(), info.nodeid(), reports)
            instanceof RenewalVerdict.Take(CorosyncConf valid, NodeName from)
        && (reports.stream().anyMatch(RenewalReport::quorate)
            || invalid.mayBeReplacedBy(valid.bytes()))) {
      take(CorosyncConfRule.version(local), valid, from);
    }
  }

  private RenewalReport withoutInvalidFile(RenewalReport report) {
    byte[] file = report.conf().bytes();
    return knownError(file).isEmpty()
        ? report
        : new RenewalReport(
            report.node(),
            report.nodeId(),
            report.quorate(),
            report.members(),
            new InvalidConf(file).outline());
  }

  private void take(long ownVersion, CorosyncConf newer, NodeName from)
      throws IOException, InterruptedException {
    if (state.now().quorate()) {
      return; // it rejoined by itself during the query
    }
    Path kept;
    try {
      kept = files.replaceLocal(ownVersion, CorosyncText.of(newer.bytes()));
    } catch (IOException refused) {
      say(
          "version %s of corosync.conf from %s was not adopted: %s. Correct that; this node keeps polling the others"
              .formatted(version(newer.configVersion()), from, ErrorText.describe(refused)));
      return;
    }
    LOG.warn(
        "corosync.conf of this node is outdated or invalid: starting Corosync with version"
            + " {} from {}; the old file is kept as {}",
        version(newer.configVersion()),
        from,
        kept);
    isolation.over();
    services.restart(Services.COROSYNC);
  }

  private void say(String sentence) throws IOException {
    if (isolation.because(sentence)) {
      LOG.warn("{}", sentence);
    }
  }

  private static String version(long version) {
    return Long.toUnsignedString(version);
  }

  /**
   * Takes the other nodes' file if it lists this node under the name to which it is being renamed.
   */
  public void adoptAs(NodeName name) throws IOException, InterruptedException {
    ClusterInfo info = state.now();
    CorosyncConf own = CorosyncConf.parse(files.local().orElse(new byte[0]));
    if (Renewal.judge(own, name, info.nodeid(), others.ask(own, info))
        instanceof RenewalVerdict.Take(CorosyncConf newer, NodeName from)) {
      take(own.configVersion(), newer, from);
    }
  }

  public void schedule(Scheduler scheduler, ClusterView view) {
    UnchangedInputs unchanged = new UnchangedInputs(System::nanoTime);
    var unused =
        scheduler.after(
            "corosync-conf-resync",
            CHECK_INTERVAL,
            CHECK_INTERVAL,
            () ->
                unchanged.run(view.settingsVersion(), () -> check(System.nanoTime() / 1_000_000)));
  }
}
