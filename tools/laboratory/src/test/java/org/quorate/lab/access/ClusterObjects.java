package org.quorate.lab.access;

import static org.quorate.lab.access.OtherTenant.BACKUP_JOB;
import static org.quorate.lab.access.OtherTenant.CONTAINER;
import static org.quorate.lab.access.OtherTenant.POOL;
import static org.quorate.lab.access.OtherTenant.REPLICATED;
import static org.quorate.lab.access.OtherTenant.REPLICATION_JOB;
import static org.quorate.lab.access.OtherTenant.RUNNING;
import static org.quorate.lab.access.OtherTenant.SNAPSHOT;
import static org.quorate.lab.access.OtherTenant.TEMPLATE;
import static org.quorate.lab.access.OtherTenant.USER;
import static org.quorate.lab.access.Request.get;

import java.nio.file.FileVisitOption;
import java.util.ArrayList;
import java.util.List;

/**
 * The existing objects that a parameter can name. Methods that change something get only objects on
 * which no limited account has rights, and the shared storage.
 */
final class ClusterObjects {
  private static final List<String> NODES = List.of("node1", "node2");

  private final List<String> volumes;
  private final List<String> tasks;
  private final List<String> factors;
  private final List<String> configurationFiles = new ArrayList<>();

  ClusterObjects(Client root, NodeFiles files, OtherTenant other) {
    volumes = other.volumes();
    tasks = root.require(get("/nodes/node1/tasks", "limit=500")).findValuesAsString("upid");
    factors = root.require(get("/access/tfa/" + USER)).findValuesAsString("id");
    // With the names through symbolic links, such as local/pve-ssl.key.
    for (String file : files.below("/etc/pve", FileVisitOption.FOLLOW_LINKS)) {
      configurationFiles.add(file.substring("/etc/pve/".length()));
    }
    configurationFiles.addAll(
        List.of(
            "/",
            "priv",
            "nodes/node2",
            "/etc/pve/priv/authkey.key",
            "./priv/authkey.key",
            "nodes/../priv/authkey.key",
            "//priv/authkey.key",
            "../corosync/authkey"));
  }

  /** The objects for a parameter; none if it names no object. */
  List<String> named(ApiMethod method, String parameter) {
    String path = method.path();
    return switch (parameter) {
      case "node" -> path.contains("{vmid}") || path.contains("{upid}") ? List.of("node1") : NODES;
      case "vmid", "vms", "guest", "target-vmid" -> guests(method);
      case "sid", "resource", "resources" -> List.of("vm:" + RUNNING);
      case "snapname", "snapshot" -> List.of(SNAPSHOT);
      case "storage" ->
          path.startsWith("/storage")
              ? List.of("shared", "filer", "edited")
              : List.of("shared", "local");
      case "volume", "archive", "ostemplate" ->
          path.endsWith("/move_volume") ? List.of("rootfs") : volumes;
      case "disk" -> path.contains("/lxc/") ? List.of("rootfs") : List.of();
      case "upid" -> tasks;
      case "pool", "poolid" -> List.of(POOL);
      case "userid" ->
          method.reads()
              ? List.of(USER, "root@pam", "carol@pve", "alice@pve")
              : List.of(USER, "root@pam");
      case "users", "userfilter" -> List.of(USER);
      case "tokenid" -> List.of("automation");
      case "groupid", "groups" -> method.reads() ? List.of("staff", "customers") : List.of("staff");
      case "roleid" -> List.of("Uploader");
      case "realm" -> List.of("corp", "sso", "pve");
      case "iface" -> List.of("vmbr0");
      case "remote" -> List.of("branch");
      case "plan" -> List.of("shop");
      case "device" -> path.contains("/fence") ? List.of("spare", "edited") : List.of();
      case "service" -> path.contains("/ceph") ? List.of() : List.of("quorate-api");
      case "target" -> List.of("node2");
      case "path" -> paths(path);
      case "id" -> ids(path);
      default -> List.of();
    };
  }

  private static List<String> guests(ApiMethod method) {
    if (method.path().contains("/lxc")) {
      return List.of(String.valueOf(CONTAINER));
    }
    List<Integer> guests = new ArrayList<>(List.of(RUNNING, REPLICATED, TEMPLATE));
    if (!method.path().contains("/qemu")) {
      guests.add(CONTAINER);
    }
    if (method.reads()) {
      guests.add(OwnGuest.VMID);
    }
    return guests.stream().map(String::valueOf).toList();
  }

  private List<String> paths(String path) {
    if (path.endsWith("/history")) {
      return configurationFiles;
    }
    return path.startsWith("/access")
        ? List.of("/", "/vms/" + RUNNING, "/pool/" + POOL)
        : List.of();
  }

  private List<String> ids(String path) {
    if (path.startsWith("/access/tfa")) {
      return factors;
    }
    if (path.contains("/replication")) {
      return List.of(REPLICATION_JOB, RUNNING + "-0");
    }
    if (path.startsWith("/cluster/backup")) {
      return List.of(BACKUP_JOB);
    }
    return path.startsWith("/cluster/metrics") ? List.of("influx") : List.of();
  }
}
