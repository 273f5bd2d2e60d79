package org.quorate.storage.traffic;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.quorate.model.config.CephConfig;
import org.quorate.model.io.ServerPorts;
import org.quorate.storage.StorageDefinition;
import org.quorate.tree.Tree;

/**
 * The servers of a storage.
 *
 * @param root of the host's file system
 */
public record StorageServers(Tree tree, Path root) {
  private static final int RPCBIND = 111;
  private static final int NFS = 2049;
  private static final int ISCSI = 3260;

  /** Where open-iscsi records the discovered portals, in Debian 12 and 13. */
  private static final List<String> ISCSI_NODES = List.of("etc/iscsi/nodes", "var/lib/iscsi/nodes");

  /**
   * Empty for a local storage, and for one on the nodes' own Ceph.
   *
   * @throws org.quorate.model.InvalidInput if its server is missing
   */
  public List<ServerPorts> of(StorageDefinition storage) throws IOException {
    return switch (storage.type()) {
      case "nfs" -> nfs(storage);
      case "cifs" ->
          tcp(
              storage.needed("server"),
              139,
              mountOption(storage, "port").flatMap(ServerPorts::port).orElse(445));
      case "iscsi", "iscsidirect", "zfs" -> iscsi(storage);
      case "rbd", "cephfs" -> ceph(storage);
      case "pbs" ->
          tcp(
              storage.needed("server"),
              storage.option("port").flatMap(ServerPorts::port).orElse(8007));
      case "esxi" ->
          tcp(
              storage.needed("server"),
              storage.option("port").flatMap(ServerPorts::port).orElse(443));
      default ->
          Stream.of("server", "server2")
              .flatMap(key -> storage.option(key).stream())
              .flatMap(host -> ServerPorts.all(host).stream())
              .toList();
    };
  }

  /**
   * The node's ports to which the server connects. After a restart, an NFS 3 server tells
   * rpc.statd, at a port from the kernel's ephemeral range, to reclaim the locks.
   */
  public static List<ServerPorts> callbacks(StorageDefinition storage) {
    if (!storage.type().equals("nfs")
        || !nfsVersion(storage).equals("3")
        || mountOption(storage, "nolock").isPresent()) {
      return List.of();
    }
    String server = storage.needed("server");
    return Stream.of(ServerPorts.Transport.values())
        .flatMap(transport ->
            Stream.of(
                new ServerPorts(server, transport, RPCBIND, RPCBIND),
                new ServerPorts(server, transport, 32768, 60999)))
        .toList();
  }

  /**
   * Version 3, to which a mount may fall back, has mountd and lockd at ports of the server's
   * choice.
   */
  private static List<ServerPorts> nfs(StorageDefinition storage) {
    String server = storage.needed("server");
    return nfsVersion(storage).startsWith("4")
        ? tcp(server, RPCBIND, mountOption(storage, "port").flatMap(ServerPorts::port).orElse(NFS))
        : Stream.concat(Stream.of(server), mountOption(storage, "mounthost").stream())
            .flatMap(host -> ServerPorts.all(host).stream())
            .toList();
  }

  /** A target may redirect any login to an address that no discovery lists (RFC 7143). */
  private List<ServerPorts> iscsi(StorageDefinition storage) throws IOException {
    List<ServerPorts> portals =
        new ArrayList<>(
            List.of(
                ServerPorts.parseTcp(storage.needed("portal"), ISCSI),
                ServerPorts.tcp(ServerPorts.ANY_HOST, ISCSI)));
    for (String nodes : ISCSI_NODES) {
      Path target = root.resolve(nodes, storage.needed("target").replace('/', '_'));
      if (Files.isDirectory(target)) {
        try (Stream<Path> records = Files.list(target)) {
          records
              .sorted()
              .map(record -> record.getFileName().toString().split(",", -1))
              .filter(fields -> fields.length > 1)
              .forEach(fields ->
                  portals.add(
                      ServerPorts.tcp(fields[0], ServerPorts.port(fields[1]).orElse(ISCSI))));
        }
      }
    }
    return portals;
  }

  private List<ServerPorts> ceph(StorageDefinition storage) throws IOException {
    CephConfig client =
        CephConfig.parse(tree.read("priv/ceph/" + storage.id() + ".conf").orElse(""));
    return storage
        .option("monhost")
        .or(() -> client.global("mon_host"))
        .map(monitors -> CephServers.ofExternal(monitors, client))
        .orElse(List.of());
  }

  private static List<ServerPorts> tcp(String host, int... ports) {
    return IntStream.of(ports).mapToObj(port -> ServerPorts.tcp(host, port)).toList();
  }

  private static String nfsVersion(StorageDefinition storage) {
    return mountOption(storage, "vers").or(() -> mountOption(storage, "nfsvers")).orElse("");
  }

  /** The last value counts; a flag has an empty one. */
  private static Optional<String> mountOption(StorageDefinition storage, String key) {
    return Stream.of(storage.option("options").orElse("").split(","))
        .map(option -> option.strip().split("=", 2))
        .filter(option -> option[0].equals(key))
        .map(option -> option.length == 2 ? option[1] : "")
        .reduce((_, last) -> last);
  }
}
