package org.quorate.remote.pairing;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.StorageId;
import org.quorate.remote.ownership.UnreachablePolicy;
import org.quorate.remote.pairing.RemoteOption.Half;
import org.quorate.tree.remote.NameMapping;
import org.quorate.tree.remote.ReplicaOptions;

/** The options of {@code remotes.cfg}, from which the methods' parameters are derived. */
public final class RemoteOptions {
  public static final String ADDRESSES = "addresses";
  public static final String STORAGE_MAP = "storage-map";
  public static final String BRIDGE_MAP = "bridge-map";
  public static final String ID_MAP = "id-map";
  public static final String POOL = "pool";
  public static final String IDS = "ids";
  public static final String NETWORK_CHECKS = "network-checks";

  /** In the order of the help. */
  public static final List<RemoteOption> ALL =
      List.of(
          new RemoteOption(
              ADDRESSES,
              Half.SENDING,
              "The addresses of the remote's nodes, as HOST[:PORT],... Default: those in the token.",
              text -> PeerAddress.parseAll(text, PeerAddress.DEFAULT_PORT)),
          new RemoteOption(
              STORAGE_MAP,
              Half.SENDING,
              "The remote's storages for guests' disks: one storage for all, or SOURCE:TARGET,... Default: the same names.",
              NameMapping::parse),
          new RemoteOption(
              BRIDGE_MAP,
              Half.SENDING,
              "The remote's bridges for guests: one bridge for all, or SOURCE:TARGET,... Default: the same names.",
              NameMapping::parse),
          new RemoteOption(
              ID_MAP,
              Half.SENDING,
              "The guests' IDs in the remote: an offset such as +5000, pairs SOURCE:TARGET,..., or both. Default: the same IDs.",
              IdMapping::parse),
          new RemoteOption(
              POOL, Half.RECEIVING, "The pool that the remote's guests are put into.", _ -> {}),
          new RemoteOption(
              IDS,
              Half.RECEIVING,
              "The IDs that the remote's guests may have here, such as 5000-5999,7000. Default: any free ID.",
              IdRanges::parse),
          new RemoteOption(
              UnreachablePolicy.OPTION,
              Half.BOTH,
              "What this cluster does with the guests that it shares with the remote, if it boots and the remote does not answer: wait or start. Default: wait, unless unreachable-delay is set.",
              oneOf(UnreachablePolicy.START, UnreachablePolicy.WAIT)),
          new RemoteOption(
              UnreachablePolicy.DELAY_OPTION,
              Half.BOTH,
              "How many seconds these guests wait before if-unreachable starts them. Default: 300.",
              UnreachablePolicy::parseDelay),
          new RemoteOption(
              ReplicaOptions.HISTORY_STORAGE,
              Half.RECEIVING,
              "The directory or network file system for the recovery points of new replicas. Default: the storage of a replica's disks.",
              StorageId::new),
          new RemoteOption(
              ReplicaOptions.KEEP,
              Half.RECEIVING,
              "The retention of recovery points: all of the last minutes, and the keep-* rules of backups. Default: "
                  + ReplicaOptions.DEFAULT_KEEP
                  + ".",
              ReplicaOptions::keep),
          new RemoteOption(
              ReplicaOptions.MAX_SIZE,
              Half.RECEIVING,
              "The limit for the recovery points of one replica, and for its disks, such as 500G. Default: none.",
              ReplicaOptions::maxSize),
          new RemoteOption(
              ReplicaOptions.MAX_POINTS,
              Half.RECEIVING,
              "The number of recovery points at which a replica refuses syncs. Default: "
                  + ReplicaOptions.DEFAULT_POINTS
                  + ".",
              ReplicaOptions::maxPoints),
          new RemoteOption(
              ReplicaOptions.RESERVE,
              Half.RECEIVING,
              "The percentage of each storage that replicas leave free. Default: "
                  + ReplicaOptions.DEFAULT_RESERVE_PERCENT
                  + ".",
              ReplicaOptions::reservePercent),
          new RemoteOption(
              NETWORK_CHECKS,
              Half.RECEIVING,
              "1 lets the nodes run the TCP and HTTP checks of the remote's recovery plans outside of tests. Default: 0.",
              oneOf("0", "1")),
          new RemoteOption("comment", Half.BOTH, "A description of the remote.", _ -> {}));

  private RemoteOptions() {}

  public static Optional<RemoteOption> find(String key) {
    return ALL.stream().filter(option -> option.key().equals(key)).findFirst();
  }

  /** The check of an option whose value is one of these words. */
  public static Consumer<String> oneOf(String... words) {
    return value -> {
      if (!List.of(words).contains(value)) {
        throw new InvalidInput(
            Message.of(
                "remote.invalid-choice",
                "'{value}' is not valid: use one of {values}",
                Quoted.of(value),
                List.of(words)));
      }
    };
  }
}
