package org.quorate.cluster.drift;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.stream.Collectors;
import org.quorate.cluster.config.ClusterFiles;
import org.quorate.clusterfs.CorosyncConfRule;
import org.quorate.corosync.CorosyncUnavailable;
import org.quorate.corosync.cfg.Cfg;
import org.quorate.corosync.cmap.Cmap;
import org.quorate.corosync.conf.ConfKeys;
import org.quorate.corosync.conf.CorosyncConf;
import org.quorate.corosync.conf.CorosyncText;
import org.quorate.corosync.quorum.VoteFlag;
import org.quorate.corosync.quorum.VoteQuorum;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.io.ErrorText;
import org.quorate.tree.Mount;

/** Compares the cluster's corosync.conf, this node's copy and the running Corosync. */
record CorosyncDrift(ClusterFiles files, Running running) {
  /** Keeps a finding readable when the whole node list has moved. */
  private static final int KEYS_MAX = 6;

  /** Reads the keys of the running Corosync. */
  interface Running {
    Map<String, String> keys() throws CorosyncUnavailable;

    /** Discards what it remembers about Corosync. */
    default void forget() {}

    /** The keys in which it differs from a file. */
    default SortedSet<String> differing(byte[] conf) throws CorosyncUnavailable {
      return ConfKeys.differing(CorosyncConf.parse(conf), keys());
    }
  }

  /**
   * One comparison.
   *
   * @param inputs differs from the last one's if a file has changed
   */
  record Comparison(int inputs, List<Drift> drifts) {}

  static Map<String, String> queryCorosync() throws CorosyncUnavailable {
    Map<String, String> keys = new HashMap<>();
    try (Cmap cmap = Cmap.connect()) {
      for (String section : ConfKeys.SECTIONS) {
        keys.putAll(cmap.prefix(section + "."));
      }
    }
    try (Cfg cfg = Cfg.connect();
        VoteQuorum votes = VoteQuorum.connect()) {
      votes
          .info(cfg.localNodeId())
          .ifPresent(info -> {
            for (String option : ConfKeys.START_OPTIONS) {
              VoteFlag flag = VoteFlag.valueOf(option.toUpperCase(Locale.ROOT));
              keys.put(ConfKeys.FLAGS + option, info.has(flag) ? "1" : "0");
            }
          });
    }
    return keys;
  }

  Comparison compare(NodeName node) throws IOException, CorosyncUnavailable {
    // The copy follows the cluster's file, so in this order it never appears to be newer.
    byte[] local = files.local().orElse(new byte[0]);
    Optional<byte[]> shared = shared();
    List<Drift> drifts = new ArrayList<>();
    boolean compared = false;
    try {
      Optional<Message> error = localError(local, node);
      error.ifPresent(reason -> drifts.add(new Drift(Drift.Kind.LOCAL_INVALID, reason)));
      if (shared.isEmpty()) {
        drifts.add(new Drift(Drift.Kind.SHARED_MISSING, ""));
      } else {
        files
            .validator()
            .error(shared.get())
            .map(reason -> new Drift(Drift.Kind.SHARED_INVALID, reason))
            .or(() -> error.isEmpty() ? difference(shared.get(), local) : Optional.empty())
            .ifPresent(drifts::add);
      }
      if (error.isEmpty()
          && drifts.stream().noneMatch(drift -> drift.kind() == Drift.Kind.LOCAL_DIFFERS)) {
        notLoaded(local).ifPresent(drifts::add);
        compared = true;
      }
    } catch (IOException noVerdict) {
      drifts.add(new Drift(Drift.Kind.UNTESTED, ErrorText.message(noVerdict)));
    }
    if (!compared) {
      running.forget();
    }
    return new Comparison(
        Objects.hash(Arrays.hashCode(local), shared.map(Arrays::hashCode)), drifts);
  }

  private Optional<byte[]> shared() throws IOException {
    return Mount.file(files.sharedConf()).map(file -> CorosyncText.of(file.bytes()));
  }

  private Optional<Message> localError(byte[] local, NodeName node) throws IOException {
    if (local.length == 0) {
      return Optional.of(Message.of("corosync.copy-missing", "the file is missing or empty"));
    }
    Optional<Message> error = files.validator().error(local);
    // Corosync also finds its host by an address, but quorate-clusterfs needs the name.
    return error.isEmpty() && CorosyncConf.parse(local).local(node, _ -> true).isEmpty()
        ? Optional.of(Message.of("corosync.copy-lacks-node", "it does not list this node"))
        : error;
  }

  private static Optional<Drift> difference(byte[] shared, byte[] local) {
    if (Arrays.equals(shared, local)) {
      return Optional.empty();
    }
    long version = CorosyncConfRule.version(local);
    return Optional.of(
        CorosyncConfRule.version(shared) < version
            ? new Drift(Drift.Kind.SHARED_OLDER, Long.toString(version))
            : new Drift(Drift.Kind.LOCAL_DIFFERS, ""));
  }

  private Optional<Drift> notLoaded(byte[] local) throws CorosyncUnavailable {
    SortedSet<String> keys = running.differing(local);
    String listed =
        keys.stream()
            .limit(KEYS_MAX)
            .collect(Collectors.joining(", ", "", keys.size() > KEYS_MAX ? ", ..." : ""));
    return keys.isEmpty()
        ? Optional.empty()
        : Optional.of(new Drift(Drift.Kind.NOT_LOADED, listed));
  }
}
