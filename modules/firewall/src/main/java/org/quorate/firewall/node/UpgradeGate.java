package org.quorate.firewall.node;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import org.quorate.firewall.config.FirewallFile;
import org.quorate.firewall.config.FirewallPath;
import org.quorate.model.config.FirewallPaths;
import org.quorate.model.io.DurableFile;
import org.quorate.model.io.ErrorText;
import org.quorate.tree.Batch;
import org.quorate.tree.TextDigest;
import org.quorate.tree.Tree;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the files that releases up to 0.3.0 only reported from being enforced unannounced. While
 * the cluster's switch is on, the first row that applies decides:
 *
 * <pre>
 * firewall/enforced exists                                           enforce
 * this node has seen this cluster's firewall off, or enforced        enforce
 * firewall/awaiting-enforce exists                                   wait
 * this node or a peer was upgraded, or Quorate has used these files  wait
 * otherwise: a new cluster, or one of Proxmox VE                     enforce
 * </pre>
 *
 * The result is then recorded in one of those two files. The reasons to wait exist before this
 * release first runs, so no crash loses them.
 */
final class UpgradeGate {
  private static final Logger LOG = LoggerFactory.getLogger(UpgradeGate.class);

  static final String ENFORCED = FirewallPaths.ENFORCED;
  static final String WAITING = "firewall/awaiting-enforce";

  /** It identifies the cluster: a join replaces it. */
  static final String AUTHORITY = "pve-root-ca.pem";

  /**
   * 0.3.0 recorded its firewall findings here. This release may create it before its first round.
   */
  private static final String HEALTH = "priv/health";

  /** Only quorate-api writes these. */
  private static final List<String> TRACES =
      List.of("priv/vmid-claims", "priv/quorate-join-tokens", "priv/quorate-token.cfg");

  private final Tree tree;
  private final FirewallCluster cluster;
  private final Path clearedFile;
  private final Path marker;
  private final boolean upgraded;
  private final LongSupplier nanos;

  /** Since when the rounds have seen the switch off; empty while it is on. */
  private OptionalLong offSinceNs = OptionalLong.empty();

  /** The cluster whose firewall this node has seen off or enforced, as in {@link #clearedFile}. */
  private volatile Optional<String> cleared;

  /** Must run before the daemon first stores metrics, which reveal an earlier installation. */
  UpgradeGate(FirewallSettings settings, Tree tree, FirewallCluster cluster, LongSupplier nanos) {
    this.nanos = nanos;
    this.tree = tree;
    this.cluster = cluster;
    clearedFile = settings.persistent("cleared");
    cleared = LocalFiles.text(clearedFile);
    marker = settings.persistent("new-installation");
    boolean marked = Files.exists(marker);
    upgraded = !marked && Files.exists(settings.state().resolve("rrd"));
    if (!marked && !upgraded) {
      write(marker, "");
    }
  }

  boolean isUpgraded() {
    return upgraded;
  }

  /**
   * Read it before {@code cluster.fw}, so that a join cannot credit that file to the new cluster.
   */
  Optional<String> clusterIdentity() throws IOException {
    return tree.read(AUTHORITY).map(TextDigest::of);
  }

  /** Only meaningful while the cluster's switch is on. Writes nothing. */
  boolean isOpen() throws IOException {
    if (tree.exists(ENFORCED) || isCleared()) {
      return true;
    }
    return !(tree.exists(WAITING) || upgraded || cluster.hasUpgradingPeer() || hasTraces());
  }

  /** Whether this node has seen the cluster's firewall off, and no node has enforced it. */
  boolean wasAlwaysOff() throws IOException {
    return isCleared() && !tree.exists(ENFORCED);
  }

  private boolean isCleared() throws IOException {
    return cleared.isPresent() && cleared.equals(clusterIdentity());
  }

  /** A time in the future shows a wrong clock, and so proves nothing. */
  private boolean isSinceInstallation(Instant time) throws IOException {
    return Files.exists(marker)
        && time.getEpochSecond() >= Files.getLastModifiedTime(marker).toInstant().getEpochSecond()
        && !time.isAfter(Instant.now());
  }

  private boolean hasTraces() throws IOException {
    Optional<Instant> health = tree.modified(HEALTH);
    if (health.isPresent() && !isSinceInstallation(health.get())) {
      return true;
    }
    for (String trace : TRACES) {
      if (tree.exists(trace)) {
        return true;
      }
    }
    // quorate-ha also keeps its ledger beside Proxmox VE, which always has this file of SSH keys.
    return !tree.list("ha/ledger").isEmpty() && !tree.exists("priv/authorized_keys");
  }

  /** Decides and records, for a switch that is on. */
  boolean pass(Optional<String> identity) throws IOException {
    offSinceNs = OptionalLong.empty();
    boolean open = isOpen();
    try {
      mark(open);
    } catch (IOException notNow) {
      LOG.warn("cannot record whether the firewall is enforced: {}", ErrorText.describe(notNow));
    }
    if (open) {
      clear(identity);
    }
    return open;
  }

  /** Notes a switch that is off; false while the file may only be half written. */
  boolean sawOff(Optional<String> identity, Optional<String> text) throws IOException {
    if (identity.equals(cleared)) {
      return true;
    }
    offSinceNs = OptionalLong.of(offSinceNs.orElseGet(nanos));
    boolean explicit =
        text.filter(file ->
                FirewallFile.parse(FirewallPath.CLUSTER, file).options().containsKey("enable"))
            .isPresent();
    if (!explicit && tree.exists(WAITING)) {
      return true;
    }
    if (!explicit
        && mayBeInWriting(text)
        && nanos.getAsLong() - offSinceNs.getAsLong() < FirewallFiles.SETTLING.toNanos()) {
      return false;
    }
    clear(identity);
    return true;
  }

  private boolean mayBeInWriting(Optional<String> text) throws IOException {
    return text.isPresent()
        ? text.get().isEmpty()
        : tree.list("firewall").stream().anyMatch(name -> name.contains("cluster.fw"));
  }

  void mark(boolean open) throws IOException {
    if (open && !tree.exists(ENFORCED)) {
      tree.apply(
          new Batch()
              .directories("firewall")
              .replace(ENFORCED, "Quorate enforces the files in this directory.\n")
              .remove(WAITING));
    } else if (!open && !tree.exists(WAITING)) {
      tree.write(
          WAITING, "Quorate enforces the files in this directory after 'pve-firewall enforce'.\n");
    }
  }

  private void clear(Optional<String> identity) {
    if (identity.isPresent() && !identity.equals(cleared)) {
      write(clearedFile, identity.get());
      cleared = identity;
    }
  }

  /** Without the record, the cluster at worst waits for the command. */
  private static void write(Path file, String text) {
    try {
      DurableFile.write(file, text.getBytes(StandardCharsets.UTF_8));
    } catch (IOException failed) {
      LOG.warn("cannot write {}: {}", file, ErrorText.reason(failed));
    }
  }
}
