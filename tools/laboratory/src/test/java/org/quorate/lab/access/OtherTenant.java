package org.quorate.lab.access;

import static org.quorate.lab.access.Canaries.Kind.CREDENTIAL;
import static org.quorate.lab.access.Canaries.Kind.DATA;
import static org.quorate.lab.access.Canaries.Kind.METADATA;
import static org.quorate.lab.access.Canaries.Kind.TASK;
import static org.quorate.lab.access.Request.get;
import static org.quorate.lab.access.Request.post;
import static org.quorate.lab.access.Request.put;
import static org.quorate.lab.access.Tenant.NODE1;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.quorate.lab.TestLab;
import org.quorate.lab.demo.HeartbeatContainer;
import tools.jackson.databind.JsonNode;

/**
 * The tenant bob, whose objects hold canaries. His guests are on node1. He shares the storage
 * {@code shared} with the tenant under test, who has no rights on {@code local}.
 */
final class OtherTenant {
  /** Runs, on the shared storage, with a snapshot, saved memory, a pending change and backups. */
  static final int RUNNING = 200;

  /** Is stopped, on the local storage, with a snippet and a replica on node2. */
  static final int REPLICATED = 201;

  static final int TEMPLATE = 202;

  /** A stopped container on the shared storage, with a backup. */
  static final int CONTAINER = 203;

  static final String CONTAINERS = "/nodes/node1/lxc";

  /** The container template that all tenants may use. */
  static final String ROOT_ARCHIVE = "shared:vztmpl/busybox.tar.zst";

  static final String USER = "bob@pve";
  static final String POOL = "bob";
  static final String SNAPSHOT = "before";
  static final String REPLICATION_JOB = REPLICATED + "-0";
  static final String BACKUP_JOB = "yearly";

  /**
   * Datastore.AllocateSpace suffices to create an empty volume for any VMID, as in Proxmox VE. This
   * is the one that the generated requests create; it is no change of an existing object.
   */
  static final String ALLOCATED_BY_OTHERS = "vm-" + RUNNING + "-disk-9.raw";

  /** A file of node1 that is on no storage. */
  static final String HOST_FILE = "/root/marker.raw";

  private static final String SHARED_SNIPPET = "shared:snippets/bob.yml";
  private static final String GUESTS = "/nodes/node1/qemu";

  /** Files of /etc/pve that change by themselves or with the guests of the tenant under test. */
  private static final Pattern VOLATILE =
      Pattern.compile(
          "/etc/pve/(\\..*|priv/(lock|health|notification-queue)/.*|priv/quorate-early-disks.cfg|priv/(vmid-claims|guest-grants|guest-identities|guest-rules|former-guests)/1\\d\\d|ha/(?!.*\\.cfg).*|.*/lrm_status|.*/local-data|.*/1\\d\\d\\.conf)|.*\\.tmp.*");

  private final TestLab lab;
  private final Client root;
  private final NodeFiles files;
  private final Canaries canaries;

  OtherTenant(TestLab lab, Client root, NodeFiles files, Canaries canaries) {
    this.lab = lab;
    this.root = root;
    this.files = files;
    this.canaries = canaries;
  }

  void plant() {
    Tenant bob = Tenant.create(root, POOL, 20);
    canaries.add("bob's password", CREDENTIAL, bob.password());
    for (Client client : List.of(bob.ticket(), bob.token())) {
      client
          .credentials()
          .forEach((header, value) ->
              canaries.add("bob's " + header, CREDENTIAL, value.substring(value.length() - 24)));
    }
    root.require(put("/storage/local", "content=images,iso,snippets,backup,import"));
    Tenant.grant(root, USER, "/storage/local", "PVEDatastoreUser");
    root.require(put("/pools/" + POOL, "comment=" + metadata("pool comment")));
    root.require(put("/access/users/" + USER, "comment=" + metadata("user comment")));
    files.write(HOST_FILE, sector("host file"));
    files.write("/var/lib/vz/template/iso/private.iso", sector("ISO image on 'local'"));
    files.write("/var/lib/vz/import/private.raw", sector("import image on 'local'"));
    plantRunningGuest(bob);
    plantReplicatedGuest();
    files.write(
        "/mnt/shared/snippets/bob.yml",
        "password: " + canaries.create("snippet on the shared storage", DATA) + "\n");
    create(TEMPLATE, "scsi0=shared:0.001,format=qcow2", "cicustom=user=" + SHARED_SNIPPET);
    fillDisk(TEMPLATE);
    root.require(post(GUESTS + "/" + TEMPLATE + "/template"));
    plantBackups(bob.ticket());
    plantContainer(bob.ticket());
  }

  private void plantContainer(Client bob) {
    var unused = HeartbeatContainer.provideTemplate(lab.paths, NODE1, "busybox");
    root.require(
        put("/storage/shared", "content=images,iso,snippets,backup,import,rootdir,vztmpl"));
    bob.require(
        post(
                CONTAINERS,
                "vmid=" + CONTAINER,
                "pool=" + POOL,
                "ostemplate=" + ROOT_ARCHIVE,
                "rootfs=shared:0.02")
            .with(
                "tags=" + metadata("tag of the container"),
                "description=" + metadata("description of the container"))
            .with("env=TOKEN=" + metadata("variable of the container"))
            .with("password=" + canaries.create("password of the container's root", CREDENTIAL)));
    bob.require(post("/nodes/node1/vzdump", "vmid=" + CONTAINER, "storage=shared"));
  }

  private void plantRunningGuest(Tenant bob) {
    String guest = GUESTS + "/" + RUNNING;
    create(
        RUNNING,
        "scsi0=shared:0.001,format=qcow2",
        "scsi1=shared:0.001,format=raw",
        "ide2=shared:cloudinit",
        "net0=" + bob.card(),
        "ciuser=" + metadata("ciuser"),
        "cipassword=" + canaries.create("first cipassword", CREDENTIAL));
    fillDisk(RUNNING);
    files.overwrite(path(option(RUNNING, "scsi1")), sector("raw disk"));
    root.require(put(guest + "/unlink", "idlist=scsi1"));
    String volumeName = "vm-" + RUNNING + "-" + metadata("volume name") + ".raw";
    root.require(
        post(
            "/nodes/node1/storage/shared/content",
            "vmid=" + RUNNING,
            "size=1M",
            "filename=" + volumeName));
    Client client = bob.ticket();
    client.require(post(guest + "/status/start"));
    client.require(
        post(guest + "/snapshot", "snapname=" + SNAPSHOT, "vmstate=1")
            .with("description=" + metadata("snapshot description")));
    client.require(
        put(guest + "/config", "smbios1=serial=" + metadata("pending value"))
            .with("cipassword=" + canaries.create("second cipassword", CREDENTIAL)));
    // The task fails, and its log and status name the snapshot.
    client.send(post(guest + "/snapshot/" + canaries.create("task log", TASK) + "/rollback"));
  }

  private void plantReplicatedGuest() {
    files.write(
        "/var/lib/vz/snippets/user.yml",
        "#cloud-config\npassword: " + canaries.create("snippet", DATA) + "\n");
    create(
        REPLICATED,
        "scsi0=local:0.001,format=qcow2",
        "ide2=local:cloudinit",
        "cicustom=user=local:snippets/user.yml");
    fillDisk(REPLICATED);
    root.require(
        post("/cluster/replication", "id=" + REPLICATION_JOB, "type=local", "target=node2")
            .with("schedule=yearly", "comment=" + metadata("replication comment")));
    String job = "/nodes/node1/replication/" + REPLICATION_JOB;
    root.require(post(job + "/schedule_now"));
    lab.waitFor(
        "the replica",
        NODE1,
        () -> {
          JsonNode status = root.require(get(job + "/status"));
          return status.path("last_sync").asLong(0) > 0 && !status.has("pid");
        });
  }

  private void plantBackups(Client bob) {
    Request backup = post("/nodes/node1/vzdump", "vmid=" + RUNNING, "storage=shared");
    bob.require(backup.with("notes-template=" + metadata("backup notes")));
    root.require(backup.with("vmid=" + REPLICATED, "storage=local"));
    awaitNextSecond();
    root.require(
        backup.with("protected=1", "notes-template=" + metadata("protected backup's notes")));
    awaitNextSecond();
    root.require(backup.with("compress=zstd"));
    root.require(
        post("/cluster/backup", "id=" + BACKUP_JOB, "pool=" + POOL, "storage=shared", "enabled=0")
            .with("schedule=yearly", "comment=" + metadata("backup job comment")));
  }

  /** The backups of a guest are named by the second in which they start. */
  private void awaitNextSecond() {
    long now = Instant.now().getEpochSecond();
    lab.waitFor("the next second", NODE1, () -> Instant.now().getEpochSecond() > now);
  }

  private void create(int vmid, String... options) {
    root.require(
        post(GUESTS, "vmid=" + vmid, "pool=" + POOL, "memory=16", "vga=none")
            .with("name=" + metadata("name of " + vmid), "tags=" + metadata("tag of " + vmid))
            .with("description=" + metadata("description of " + vmid))
            .with(options));
  }

  private void fillDisk(int vmid) {
    files.write("/tmp/sector", sector("disk of " + vmid));
    lab.run(
        NODE1,
        "qemu-io",
        "-f",
        "qcow2",
        "-c",
        "write -s /tmp/sector 0 512",
        path(option(vmid, "scsi0")));
  }

  private String option(int vmid, String key) {
    return root.require(get(GUESTS + "/" + vmid + "/config"))
        .path(key)
        .asString()
        .split(",", -1)[0];
  }

  private String metadata(String label) {
    return canaries.create(label, METADATA);
  }

  private String sector(String label) {
    return "%-4096s".formatted(canaries.create(label, DATA));
  }

  String path(String volume) {
    return lab.run(NODE1, "pvesm", "path", volume).strip();
  }

  /** His volumes, without the one whose name is a canary: an error message may repeat a request. */
  List<String> volumes() {
    List<String> volumes = new ArrayList<>();
    for (String storage : List.of("shared", "local")) {
      for (JsonNode volume : root.require(get("/nodes/node1/storage/" + storage + "/content"))) {
        String id = volume.path("volid").asString();
        boolean his =
            storage.equals("local")
                || id.equals(SHARED_SNIPPET)
                || volume.path("vmid").asInt(0) >= RUNNING;
        if (his && canaries.foundIn(id).isEmpty()) {
          volumes.add(id);
        }
      }
    }
    return volumes;
  }

  /**
   * What no limited account may change: his files, the cluster's configuration, and the state of
   * his running guest. Values are hash codes of the contents.
   */
  Map<String, Integer> state() {
    List<String> watched = new ArrayList<>(files.below("/var/lib/vz"));
    files.below("/mnt/shared").stream()
        .filter(file -> file.matches(".*[/-]2\\d\\d[/-].*") && !file.endsWith(ALLOCATED_BY_OTHERS))
        .forEach(watched::add);
    files.below("/etc/pve").stream()
        .filter(file -> !VOLATILE.matcher(file).matches())
        .forEach(watched::add);
    watched.addAll(files.below("/mnt/shared/snippets"));
    watched.add(HOST_FILE);
    watched.removeIf(file -> file.contains("/.quorate-identity"));
    watched.remove("/etc/pve/user.cfg");
    Map<String, Integer> state = new TreeMap<>();
    watched.forEach(file -> state.put(file, files.read(file).hashCode()));
    files
        .read("/etc/pve/user.cfg")
        .lines()
        .filter(line -> !line.startsWith("pool:alice:"))
        .forEach(line -> state.put("user.cfg line " + line, 0));
    JsonNode status = root.send(get(GUESTS + "/" + RUNNING + "/status/current")).data();
    state.put("guest process " + status.path("pid") + " " + status.path("qmpstatus"), 0);
    return state;
  }
}
