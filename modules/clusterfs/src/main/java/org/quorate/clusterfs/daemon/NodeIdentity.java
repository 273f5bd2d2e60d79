package org.quorate.clusterfs.daemon;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.quorate.clusterfs.Identity;
import org.quorate.corosync.CorosyncUnavailable;
import org.quorate.corosync.cfg.Cfg;
import org.quorate.corosync.conf.ConfNode;
import org.quorate.corosync.conf.CorosyncConf;
import org.quorate.corosync.conf.InvalidConf;
import org.quorate.corosync.conf.LocalNode;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ReadLimit;

/**
 * Determines this node's identity: its host name, and its node ID in corosync.conf if that exists.
 */
final class NodeIdentity {
  private static final int STANDALONE_NODEID = 0;

  private NodeIdentity() {}

  static Identity find(ClusterFsSettings settings, Optional<byte[]> corosyncConf)
      throws StartupFailure {
    NodeName name = name(settings.hostname());
    int nodeid = STANDALONE_NODEID;
    if (corosyncConf.isPresent()) {
      nodeid = nodeid(name, corosyncConf.get(), settings);
    }
    int pid = Math.toIntExact(ProcessHandle.current().pid());
    return new Identity(name, nodeid, pid, OwnAddress.of(name.value()), corosyncConf.isPresent());
  }

  /** The local corosync.conf; empty on a standalone node, which may have Debian's example. */
  static Optional<byte[]> corosyncConf(Path file) throws StartupFailure {
    try {
      return Optional.of(ReadLimit.DEFAULT.readBytes(file)).filter(conf -> !isExample(conf));
    } catch (NoSuchFileException standalone) {
      return Optional.empty();
    } catch (IOException failed) {
      throw new StartupFailure(
          "cannot read " + file + " (" + ErrorText.describe(failed) + "): run as root");
    }
  }

  private static boolean isExample(byte[] conf) {
    try {
      return CorosyncConf.parse(conf).isExample();
    } catch (InvalidInput broken) {
      return false;
    }
  }

  /** The host name up to its first dot. */
  private static NodeName name(Path file) throws StartupFailure {
    try {
      return new NodeName(ReadLimit.DEFAULT.readString(file).strip().split("\\.", 2)[0]);
    } catch (IOException | InvalidInput wrong) {
      throw new StartupFailure(
          "the host name is not a valid node name ("
              + ErrorText.describe(wrong)
              + "): set it with hostnamectl");
    }
  }

  /** Nothing else in the file can keep this node from serving its files. */
  private static int nodeid(NodeName name, byte[] conf, ClusterFsSettings settings)
      throws StartupFailure {
    Path file = settings.corosyncConf();
    try {
      LocalNode local =
          CorosyncConf.parse(conf)
              .local(name, NodeIdentity::isOwnAddress)
              .orElseThrow(() ->
                  new StartupFailure(
                      file
                          + " has no node '"
                          + name
                          + "': this host was renamed, or the file belongs to another cluster"));
      Optional<Integer> id = local.nodeId().isPresent() ? local.nodeId() : storedId(name, settings);
      return id.isPresent() ? id.get() : askCorosync(name, file);
    } catch (InvalidInput broken) {
      // Only a running daemon can repair the file.
      return storedId(name, settings)
          .or(() -> listedId(name, conf))
          .orElseThrow(() ->
              new StartupFailure(
                  file
                      + " cannot be used: "
                      + ErrorText.describe(broken)
                      + ". Correct it, or copy it from another node"));
    }
  }

  /** The node's ID in the database's copy of corosync.conf. */
  private static Optional<Integer> storedId(NodeName name, ClusterFsSettings settings)
      throws StartupFailure {
    if (!Files.exists(settings.database())) {
      return Optional.empty();
    }
    try (Database database =
        Database.open(settings, Optional.empty(), Instant.now().getEpochSecond())) {
      return Optional.ofNullable(database.tree().find("corosync.conf"))
          .filter(entry -> !entry.isDirectory())
          .flatMap(entry -> listedId(name, entry.data()));
    } catch (IOException failed) {
      throw new StartupFailure(ErrorText.describe(failed));
    }
  }

  /** The node's ID in a file that may be invalid. */
  static Optional<Integer> listedId(NodeName name, byte[] conf) {
    return new InvalidConf(conf).outline().node(name).map(ConfNode::nodeId);
  }

  /** With udp and udpu Corosync may generate the node ID itself. */
  private static int askCorosync(NodeName name, Path file) throws StartupFailure {
    try (Cfg corosync = Cfg.connect()) {
      return corosync.localNodeId();
    } catch (CorosyncUnavailable away) {
      throw new StartupFailure(
          file
              + " has no 'nodeid' for "
              + name
              + ", and Corosync is not running to report it: start corosync first, or add the ID"
              + " that 'corosync-quorumtool -s' shows");
    }
  }

  private static boolean isOwnAddress(String address) {
    try {
      return NetworkInterface.getByInetAddress(InetAddress.getByName(address)) != null;
    } catch (IOException unknown) {
      return false;
    }
  }
}
