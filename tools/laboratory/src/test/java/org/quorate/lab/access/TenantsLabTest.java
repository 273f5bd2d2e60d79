package org.quorate.lab.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;
import static org.quorate.lab.access.Request.delete;
import static org.quorate.lab.access.Request.get;
import static org.quorate.lab.access.Request.post;
import static org.quorate.lab.access.Request.put;
import static org.quorate.lab.access.Tenant.BRIDGE;
import static org.quorate.lab.access.Tenant.NODE1;
import static org.quorate.lab.access.Tenant.NODE2;

import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.quorate.lab.TestLab;
import org.quorate.lab.plan.LabNode;
import org.quorate.testing.Suite;
import tools.jackson.databind.JsonNode;

/**
 * Tenants who are confined to pools manage their guests over REST without an administrator, and see
 * nothing of each other. Each scenario has its own tenants and VMIDs.
 */
@Tag(Suite.ACCESS)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TenantsLabTest {
  @RegisterExtension static final TestLab LAB = new TestLab("tenants-state", 2, Client.LIMIT);

  private static final String GUESTS = "/nodes/node1/qemu";
  private static final String CONTENT = "/nodes/node1/storage/shared/content";

  private Client root;
  private NodeFiles files;

  @BeforeAll
  void prepareCluster() throws IOException {
    root = Tenant.prepareCluster(LAB);
    files = new NodeFiles(LAB.paths, NODE1);
  }

  @Test
  void twoTenantsRunAWholeLifeCycleWithTickets() {
    Tenant alice = Tenant.create(root, "alice", 10);
    Tenant bob = Tenant.create(root, "bob", 20);
    runSideBySide(
        new LifeCycle(alice, alice.ticket(), 110),
        new LifeCycle(bob, bob.ticket().through(NODE2), 120));
  }

  @Test
  void twoTenantsRunAWholeLifeCycleWithTokens() {
    Tenant carol = Tenant.create(root, "carol", 30);
    Tenant dave = Tenant.create(root, "dave", 40);
    runSideBySide(
        new LifeCycle(carol, carol.token(), 130),
        new LifeCycle(dave, dave.token().through(NODE2), 140));
  }

  private static void runSideBySide(LifeCycle direct, LifeCycle forwarded) {
    List<Consumer<LifeCycle>> steps =
        List.of(
            LifeCycle::createFromCloudImage,
            LifeCycle::cloneIntoPool,
            LifeCycle::snapshotAndRollBack,
            LifeCycle::backUpAndRestore,
            LifeCycle::seesOnlyHisOwn,
            LifeCycle::destroy);
    steps.forEach(step -> List.of(direct, forwarded).forEach(step));
  }

  @Test
  void aTenantUsesNoVlanButHisOwn() {
    Tenant erin = Tenant.create(root, "erin", 50);
    Tenant frank = Tenant.create(root, "frank", 60);
    Request create = post(GUESTS, "pool=erin", "memory=16", "net0=" + erin.card());
    root.require(create.with("vmid=150"));
    // A clone or restore must not copy an administrator's NIC in the other VLAN either.
    root.require(create.with("vmid=151", "net0=" + frank.card(), "scsi0=shared:0.001"));
    root.require(post("/nodes/node1/vzdump", "vmid=151", "storage=shared"));
    List<String> cards =
        List.of(
            frank.card(),
            "virtio,bridge=" + BRIDGE,
            "virtio,bridge=" + BRIDGE + "v60",
            "virtio,bridge=vmbr0,tag=50",
            "virtio,bridge=" + BRIDGE + ",trunks=60",
            erin.card() + ",trunks=50;60",
            erin.card() + ",trunks=50-60");
    assertSoftly(softly -> {
      for (Client client : List.of(erin.ticket(), erin.token().through(NODE2))) {
        Consumer<Request> refused =
            request -> {
              Answer answer = client.send(request);
              softly.assertThat(answer.succeeded()).as("%s: %s", client, request).isFalse();
              softly
                  .assertThat(answer.toString())
                  .as("%s: %s", client, request)
                  .contains("SDN.Use");
            };
        client.require(put(GUESTS + "/150/config", "net1=" + erin.card()));
        for (String card : cards) {
          refused.accept(put(GUESTS + "/150/config", "net0=" + card));
          refused.accept(post(GUESTS + "/150/config", "net2=" + card));
          refused.accept(create.with("vmid=152", "net0=" + card));
        }
        refused.accept(post(GUESTS + "/151/clone", "newid=152", "pool=erin"));
        refused.accept(post(GUESTS, "vmid=152", "pool=erin", "archive=" + backupOf(root, 151)));
      }
    });
  }

  @Test
  void theFormerOwnerHasNoRightOnAReusedVmid() {
    Tenant grace = Tenant.create(root, "grace", 70);
    Tenant heidi = Tenant.create(root, "heidi", 80);
    String guest = GUESTS + "/170";
    grace.ticket().require(post(GUESTS, "vmid=170", "pool=grace", "scsi0=shared:0.001"));
    Tenant.grant(root, "grace@pve", "/vms/170", "PVEVMAdmin");
    grace.ticket().require(delete(guest));
    heidi.ticket().require(post(GUESTS, "vmid=170", "pool=heidi", "scsi0=shared:0.001"));
    heidi.ticket().require(post("/nodes/node1/vzdump", "vmid=170", "storage=shared"));
    String backup = backupOf(heidi.ticket(), 170);

    for (Client client : List.of(grace.ticket(), grace.token().through(NODE2))) {
      assertThat(
              List.of(
                  get(guest + "/config"),
                  put(guest + "/config", "name=taken"),
                  post(guest + "/status/start"),
                  delete(guest),
                  get("/nodes/node1/vzdump/extractconfig", "volume=" + backup),
                  post(GUESTS, "vmid=171", "pool=grace", "archive=" + backup)))
          .allSatisfy(request -> assertThat(client.send(request).status()).isEqualTo(403));
      assertThat(vmids(client.require(get("/cluster/resources", "type=vm")))).isEmpty();
      assertThat(vmids(client.require(get(CONTENT)))).isEmpty();
    }
  }

  @Test
  void takingAFreeVmidGivesNoAccessToItsOldBackups() {
    Tenant ivan = Tenant.create(root, "ivan", 90);
    Tenant judy = Tenant.create(root, "judy", 91);
    root.require(post(GUESTS, "vmid=180", "pool=ivan", "scsi0=shared:0.001"));
    ivan.ticket().require(post("/nodes/node1/vzdump", "vmid=180", "storage=shared"));
    String backup = backupOf(ivan.ticket(), 180);
    ivan.ticket().require(delete(GUESTS + "/180"));

    // Refusing the VMID is as good as refusing the backup.
    Client client = judy.ticket();
    client.require(post(GUESTS, "vmid=181", "pool=judy"));
    client.send(post(GUESTS, "vmid=180", "pool=judy"));
    assertThat(
            List.of(
                get("/nodes/node1/vzdump/extractconfig", "volume=" + backup),
                post(GUESTS, "vmid=182", "pool=judy", "archive=" + backup),
                post(GUESTS, "vmid=180", "pool=judy", "archive=" + backup, "force=1"),
                delete(CONTENT + "/" + Request.encode(backup))))
        .noneMatch(request -> client.send(request).succeeded());
  }

  private static String backupOf(Client client, int vmid) {
    JsonNode backups = client.require(get(CONTENT, "content=backup", "vmid=" + vmid));
    assertThat(backups).hasSize(1);
    return backups.path(0).path("volid").asString();
  }

  private static List<Integer> vmids(JsonNode list) {
    return list.findValues("vmid").stream().map(JsonNode::asInt).distinct().toList();
  }

  /** One tenant's steps. His guests are on node1, and their disks count their boots. */
  private final class LifeCycle {
    private final Tenant tenant;
    private final Client client;
    private final int original;
    private final int clone;
    private final int restored;

    LifeCycle(Tenant tenant, Client client, int firstVmid) {
      this.tenant = tenant;
      this.client = client;
      this.original = firstVmid;
      this.clone = firstVmid + 1;
      this.restored = firstVmid + 2;
    }

    void createFromCloudImage() {
      files.write("/tmp/cloud.raw", BootCounterImage.content(tenant.pool(), 0));
      LAB.run(
          NODE1,
          "qemu-img",
          "convert",
          "-c",
          "-f",
          "raw",
          "-O",
          "qcow2",
          "/tmp/cloud.raw",
          "/tmp/cloud.qcow2");
      String image = tenant.pool() + ".qcow2";
      assertThat(client.upload(NODE1, "shared", "import", image, files.bytes("/tmp/cloud.qcow2")))
          .matches(Answer::succeeded);
      // With writethrough, the test can read the counter while the guest runs.
      String disk = "shared:0,format=qcow2,cache=writethrough,import-from=shared:import/" + image;
      client.require(
          post(GUESTS, "vmid=" + original, "pool=" + tenant.pool(), "memory=32", "vga=none")
              .with("scsihw=virtio-scsi-pci", "scsi0=" + disk, "boot=order=scsi0")
              .with("ide2=shared:cloudinit", "ciuser=user-" + tenant.pool(), "ipconfig0=ip=dhcp")
              .with("net0=" + tenant.card()));
      assertDisk(original, 0);
      boot(original, 1);
    }

    void cloneIntoPool() {
      client.require(
          post(guest(original) + "/clone", "newid=" + clone, "pool=" + tenant.pool(), "full=1"));
      boot(clone, 2);
      assertDisk(original, 1);
    }

    void snapshotAndRollBack() {
      client.require(post(guest(original) + "/snapshot", "snapname=first"));
      boot(original, 2);
      client.require(post(guest(original) + "/snapshot/first/rollback"));
      assertDisk(original, 1);
      client.require(delete(guest(original) + "/snapshot/first"));
    }

    void backUpAndRestore() {
      client.require(post("/nodes/node1/vzdump", "vmid=" + original, "storage=shared"));
      Request restore = post(GUESTS, "archive=" + backupOf(client, original), "storage=shared");
      boot(original, 2);
      client.require(restore.with("vmid=" + original, "force=1"));
      assertDisk(original, 1);
      client.require(restore.with("vmid=" + restored, "pool=" + tenant.pool(), "unique=1"));
      boot(restored, 2);
      assertDisk(original, 1);
    }

    void seesOnlyHisOwn() {
      for (LabNode entry : List.of(NODE1, NODE2)) {
        Client viewer = client.through(entry);
        for (String list :
            List.of("/cluster/resources", GUESTS, CONTENT, "/pools/" + tenant.pool())) {
          assertThat(vmids(viewer.require(get(list))))
              .as("%s: %s", viewer, list)
              .containsExactlyInAnyOrder(original, clone, restored);
        }
        assertThat(vmids(viewer.require(get(CONTENT, "content=backup")))).containsExactly(original);
        assertThat(viewer.require(get("/pools")).findValuesAsString("poolid"))
            .containsExactly(tenant.pool());
        for (String list : List.of("/cluster/tasks", "/nodes/node1/tasks")) {
          assertThat(viewer.require(get(list)).findValuesAsString("user"))
              .as("%s: %s", viewer, list)
              .isNotEmpty()
              .allMatch(user -> user.startsWith(tenant.ticket().name()));
        }
      }
    }

    void destroy() {
      client.require(delete(CONTENT + "/" + Request.encode(backupOf(client, original))));
      for (int vmid : List.of(original, clone, restored)) {
        client.require(delete(guest(vmid), "purge=1"));
      }
      for (String list : List.of("/cluster/resources", CONTENT)) {
        assertThat(vmids(root.require(get(list)))).doesNotContain(original, clone, restored);
      }
    }

    /** Starts the guest, waits until its code has counted this boot, and stops it. */
    private void boot(int vmid, int boots) {
      client.require(post(guest(vmid) + "/status/start"));
      LAB.waitFor(
          "boot " + boots + " of guest " + vmid,
          NODE1,
          () -> BootCounterImage.boots(disk(vmid)) >= boots);
      assertThat(files.openedByGuest(vmid).values())
          .as("the cloud-init image of guest %d", vmid)
          .anyMatch(content -> content.contains("user-" + tenant.pool()));
      assertThat(LAB.run(NODE1, "ip", "link", "show", "tap" + vmid + "i0"))
          .contains("master " + BRIDGE + "v" + tenant.vlan() + " ");
      client.require(post(guest(vmid) + "/status/stop"));
      assertDisk(vmid, boots);
    }

    private void assertDisk(int vmid, int boots) {
      String disk = disk(vmid);
      assertThat(BootCounterImage.boots(disk)).as("boots of guest %d", vmid).isEqualTo(boots);
      assertThat(disk.equals(BootCounterImage.content(tenant.pool(), boots)))
          .as("the data of guest %d is intact", vmid)
          .isTrue();
    }

    private String disk(int vmid) {
      String drive = client.require(get(guest(vmid) + "/config")).path("scsi0").asString();
      String path = LAB.run(NODE1, "pvesm", "path", drive.split(",", -1)[0]).strip();
      LAB.run(NODE1, "qemu-img", "convert", "-U", "-O", "raw", path, "/tmp/disk.raw");
      return files.read("/tmp/disk.raw");
    }

    private static String guest(int vmid) {
      return GUESTS + "/" + vmid;
    }
  }
}
