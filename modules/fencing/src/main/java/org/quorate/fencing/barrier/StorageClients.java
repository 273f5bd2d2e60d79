package org.quorate.fencing.barrier;

import static org.quorate.fencing.barrier.KernelFiles.attribute;
import static org.quorate.fencing.barrier.KernelFiles.entries;
import static org.quorate.fencing.barrier.KernelFiles.name;
import static org.quorate.fencing.barrier.KernelFiles.value;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.quorate.fencing.barrier.Traffic.Ports;
import org.quorate.fencing.barrier.Traffic.Sender;
import org.quorate.linux.process.MountEntry;
import org.quorate.model.io.ReadLimit;

/**
 * Where the host's storage clients send writes, also after a reconnection. A client that can turn
 * to an address that is unknown now is blocked for all addresses.
 */
final class StorageClients {
  static final int ISCSI_PORT = 3260;
  static final int NFS_PORT = 2049;
  private static final int RPCBIND_PORT = 111;
  private static final int SMB_PORT = 445;
  private static final int NETBIOS_PORT = 139;
  private static final int NVME_PORT = 4420;
  private static final int LAST_PORT = 65535;
  private static final ReadLimit TABLE = ReadLimit.mebibytes(32);
  private static final Pattern ISCSI_DISK = Pattern.compile("/(host[0-9]+)/session([0-9]+)/");
  private static final Pattern OSD_PORT =
      Pattern.compile("(?m)^osd[0-9]+\\s+\\S+:([1-9][0-9]*)\\s");

  private final Path proc;
  private final Path sys;

  StorageClients(Path root) {
    this.proc = root.resolve("proc");
    this.sys = root.resolve("sys");
  }

  /** For a file system without a block device. */
  Set<Traffic> ofMount(MountEntry mount) throws IOException {
    return switch (mount.type()) {
      case "nfs", "nfs4" -> nfs(mount);
      case "cifs", "smb3" -> smb(mount);
      case "ceph" -> kernelCeph();
      case "fuse.ceph-fuse" -> cephFuse(mount);
      default -> throw unsupported(mount, "the file system type " + mount.type());
    };
  }

  /**
   * @param disk the real sysfs directory of a device with no other below it
   */
  Set<Traffic> ofDisk(Path disk) throws IOException {
    Matcher iscsi = ISCSI_DISK.matcher(disk.toString());
    if (iscsi.find()) {
      return iscsi(disk, iscsi.group(1), iscsi.group(2));
    }
    if (name(disk).matches("rbd[0-9]+")) {
      return kernelCeph();
    }
    if (name(disk).startsWith("nvme")) {
      return nvme(disk);
    }
    throw unsupported(name(disk), "a transport other than RBD, iSCSI and NVMe/TCP");
  }

  private Set<Traffic> nfs(MountEntry mount) throws IOException {
    String transport = value(mount.options(), "proto").orElse("an unknown transport");
    if (!transport.matches("tcp6?")) {
      throw unsupported(mount, "NFS over " + transport);
    }
    if (usesLayouts(mount)) {
      throw unsupported(mount, "pNFS");
    }
    String server = server(mount);
    if (attribute(sys, "module/nfs/parameters/localio_enabled").equals("Y") && isLocal(server)) {
      throw unsupported(mount, "NFS LOCALIO");
    }
    Set<Traffic> traffic = new HashSet<>();
    for (Path one : rpcTransports(server)) {
      if (name(one).endsWith("rdma")) {
        throw unsupported(mount, "NFS over rdma");
      }
      int port = port(attribute(one, "xprt_info").lines().toList(), "dst_port", NFS_PORT);
      if (name(one).contains("-tcp") && port != RPCBIND_PORT) {
        traffic.add(Ports.of(rpcAddress(one).orElse(server), port));
      }
    }
    if (traffic.isEmpty()) {
      throw new IOException("sysfs lists no connection to the NFS server " + server);
    }
    traffic.add(Ports.of(server, port(mount.options(), "port", NFS_PORT)));
    return traffic;
  }

  /** The transports to a server, with those to its other addresses that are trunked with them. */
  private List<Path> rpcTransports(String server) throws IOException {
    List<Path> found = new ArrayList<>();
    for (Path group : entries(sys.resolve("kernel/sunrpc/xprt-switches"), "switch-*")) {
      List<Path> transports = entries(group, "xprt-*");
      for (Path transport : transports) {
        if (rpcAddress(transport).equals(Optional.of(server))) {
          found.addAll(transports);
          break;
        }
      }
    }
    return found;
  }

  /** Empty for a Unix socket, and for a transport that has just been removed. */
  private static Optional<String> rpcAddress(Path transport) throws IOException {
    return Optional.of(attribute(transport, "dstaddr"))
        .filter(address -> address.matches("[0-9a-f.:]+(%.*)?"))
        .map(Traffic::literal);
  }

  /** With a pNFS layout, writes go to data servers or disks that the mount does not name. */
  private boolean usesLayouts(MountEntry mount) throws IOException {
    String table =
        new String(TABLE.readBytes(proc.resolve("self/mountstats")), StandardCharsets.UTF_8);
    return Stream.of(table.split("\ndevice "))
        .filter(entry -> entry.contains("pnfs=") && !entry.contains("pnfs=not configured"))
        .anyMatch(entry ->
            MountEntry.unescaped(entry).contains(" mounted on " + mount.point() + " with "));
  }

  private static boolean isLocal(String server) throws IOException {
    InetAddress address = InetAddress.ofLiteral(server);
    return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
  }

  /**
   * The client resolves the server's name again, follows DFS referrals and opens further channels.
   * The mount does not show a port other than the default.
   */
  private static Set<Traffic> smb(MountEntry mount) throws IOException {
    if (mount.options().contains("rdma")) {
      throw unsupported(mount, "SMB Direct");
    }
    return Set.of(
        Ports.of(server(mount), SMB_PORT),
        new Ports(Sender.KERNEL, server(mount), 1, LAST_PORT),
        new Ports(Sender.KERNEL, Traffic.ANYWHERE, SMB_PORT, SMB_PORT),
        new Ports(Sender.KERNEL, Traffic.ANYWHERE, NETBIOS_PORT, NETBIOS_PORT));
  }

  /** The monitors take no writes, and stay reachable so that the client keeps its tickets. */
  private Set<Traffic> kernelCeph() throws IOException {
    Ports daemons = Ports.ofCeph(Sender.KERNEL);
    for (Path client : entries(sys.resolve("kernel/debug/ceph"), "*.client*")) {
      Matcher osd = OSD_PORT.matcher(attribute(client, "osdmap"));
      while (osd.find()) {
        if (!daemons.includes(Integer.parseInt(osd.group(1)))) {
          throw new IOException(
              "an OSD uses port " + osd.group(1) + ", outside Ceph's default range");
        }
      }
    }
    return Set.of(daemons);
  }

  /** Its user tells it from Ceph's daemons, which run as {@code ceph}. */
  private static Set<Traffic> cephFuse(MountEntry mount) throws IOException {
    if (!mount.options().contains("user_id=0")) {
      throw unsupported(mount, "a ceph-fuse of a user other than root");
    }
    return Set.of(Ports.ofCeph(Sender.ROOT));
  }

  /** A login can be redirected, and a login at another portal adds a path to a multipath device. */
  private Set<Traffic> iscsi(Path disk, String host, String session) throws IOException {
    String driver = attribute(sys.resolve("class/scsi_host").resolve(host), "proc_name");
    if (!driver.equals("iscsi_tcp")) {
      throw unsupported(name(disk), "the iSCSI driver '" + driver + "'");
    }
    Set<Traffic> traffic = new HashSet<>();
    for (Path connection :
        entries(sys.resolve("class/iscsi_connection"), "connection" + session + ":*")) {
      String portal = attribute(connection, "persistent_port");
      String current;
      try {
        current = attribute(connection, "port");
      } catch (IOException disconnected) {
        current = portal;
      }
      for (int port : List.of(ISCSI_PORT, Integer.parseInt(portal), Integer.parseInt(current))) {
        traffic.add(Ports.of(Traffic.ANYWHERE, port));
      }
    }
    return traffic;
  }

  /** A namespace belongs to a controller, or to a subsystem to which discovery can add some. */
  private static Set<Traffic> nvme(Path disk) throws IOException {
    Path parent = disk.resolve("..").normalize();
    List<Path> controllers =
        name(parent).startsWith("nvme-subsys")
            ? entries(parent, "nvme*").stream()
                .filter(one -> name(one).matches("nvme[0-9]+"))
                .toList()
            : List.of(parent);
    Set<Traffic> traffic = new HashSet<>();
    for (Path controller : controllers) {
      String transport = attribute(controller, "transport");
      if (!transport.equals("tcp")) {
        throw unsupported(name(disk), "NVMe over " + transport);
      }
      List<String> address = List.of(attribute(controller, "address").split(","));
      traffic.add(Ports.of(Traffic.ANYWHERE, port(address, "trsvcid", NVME_PORT)));
    }
    return traffic;
  }

  private static String server(MountEntry mount) throws IOException {
    return Traffic.literal(
        value(mount.options(), "addr").orElseThrow(() -> unsupported(mount, "an unknown server")));
  }

  private static int port(List<String> settings, String key, int standard) {
    return value(settings, key).map(Integer::parseInt).filter(port -> port != 0).orElse(standard);
  }

  private static IOException unsupported(MountEntry mount, String what) {
    return unsupported(mount.point(), what);
  }

  private static IOException unsupported(String object, String what) {
    return new IOException("cannot block the writes to '" + object + "': it uses " + what);
  }
}
