package org.quorate.dist.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.quorate.dist.remote.Migrations.phases;
import static org.quorate.dist.remote.Migrations.program;
import static org.quorate.dist.remote.Syncs.sent;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.quorate.testing.BusyboxTemplate;
import org.quorate.testing.Suite;
import tools.jackson.databind.JsonNode;

/**
 * Guests move between a directory in east and each of the {@link TestedStorages} in west. Their IDs
 * differ in the two, which share this host's cgroups.
 */
@Tag(Suite.REMOTE_STORAGES)
class RemoteStoragesTest {
  static final List<String> TYPES = TestedStorages.types();

  private static final int MIB = 1 << 20;
  private static final int WRITE_BYTES = 64 << 10;
  private static final String FORCE = " --force-stop --shutdown-timeout 1";

  /** It takes minutes in an emulated machine. */
  private static final Duration KEY_GENERATION = Duration.ofMinutes(15);

  @TempDir static Path directory;
  private static TwoClusters clusters;
  private static int nextId = 100;

  /** The guest in one cluster. */
  private record Guest(Site site, int id) {
    /** In the command, {@code #} is the guest's ID. */
    String run(String command) throws IOException {
      String line = command.replace("#", Integer.toString(id));
      System.out.println(site.name() + "# " + line);
      return site.run(line);
    }
  }

  private final Guest east = new Guest(clusters.east(), nextId += 10);
  private final Guest west = new Guest(clusters.west(), east.id + 500);
  private final String plan = "plan" + east.id;

  /** What the VM's disk must hold. LVM and ZFS round this size up. */
  private final byte[] disk = new byte[5 * MIB + WRITE_BYTES];

  private int writes;

  @BeforeAll
  static void start() throws Exception {
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
    clusters = TwoClusters.stopped(directory);
    List<Site> sites = List.of(clusters.east(), clusters.west());
    for (Site site : sites) {
      site.launch();
    }
    for (Site site : sites) {
      Path certificate = site.etcPve().resolve("nodes/" + site.node() + "/pve-ssl.pem");
      await().atMost(KEY_GENERATION).until(() -> Files.exists(certificate));
      site.awaitHttps();
    }
    clusters.pair();
    TestedStorages.add(clusters.west());
    Path templates = Files.createDirectories(clusters.east().storage().resolve("template/cache"));
    Files.copy(BusyboxTemplate.archive(), templates.resolve("busybox.tar.zst"));
  }

  @AfterAll
  static void stop() throws Exception {
    clusters.close();
    TestedStorages.remove(clusters.west());
  }

  @AfterEach
  void stopGuests() throws IOException {
    for (Site site : List.of(east.site, west.site)) {
      for (JsonNode job : site.json("quorate remote job list")) {
        site.run("quorate remote job remove " + job.path("job").asString());
      }
      for (String tool : List.of("qm", "pct")) {
        for (JsonNode row : site.json(tool + " list")) {
          if (row.path("status").asString().equals("running")) {
            site.run(tool + " stop " + row.path("vmid").asString() + " --skiplock");
          }
        }
      }
    }
  }

  private void map(String type) throws IOException {
    east.run("quorate remote set west --storage-map " + type + " --id-map #:" + west.id);
    west.run(
        "quorate remote set east --storage %s --storage-map local --id-map #:%d"
            .formatted(type, east.id));
  }

  private Guest other(Guest guest) {
    return guest.equals(east) ? west : east;
  }

  private void migrate(String tool, Guest from, String options) throws IOException {
    from.run(tool + " remote-migrate # " + other(from).site.name() + " --delete" + options);
    await().until(() -> phases(east.site).isEmpty() && phases(west.site).isEmpty());
  }

  private String sync(Guest from) throws IOException {
    return from.run("quorate remote sync # " + other(from).site.name());
  }

  private void createPlan(Guest owner) throws IOException {
    owner.run(
        "quorate recovery create " + plan + " --guests # --remote " + other(owner).site.name());
    await().until(() -> shownPlan(owner).path("delivered").asInt() == 1);
  }

  private JsonNode shownPlan(Guest guest) throws IOException {
    return guest.site.json("quorate recovery show " + plan);
  }

  private Guest testCopy(Guest standby) throws IOException {
    standby.run("quorate recovery test " + plan + " --keep 60");
    return new Guest(standby.site, shownPlan(standby).path("copies").path(0).asInt());
  }

  /** The bytes that have reached its cluster, also from the job that protects the new owner. */
  private long received(Guest guest) {
    return guest.site.link().bytes();
  }

  private void createVm() throws IOException {
    east.run("pvesm alloc local # vm-#-disk-0.raw " + (disk.length >> 10));
    east.run(
        "qm create # --memory 64 --kvm 0 --vga none --freeze 1 --scsi0 local:#/vm-#-disk-0.raw"
            + " --bios ovmf --efidisk0 local:1,efitype=4m,format=raw"
            + " --tpmstate0 local:1,version=v2.0 --ide2 local:cloudinit --start 1");
    write(east, 2 * MIB, 2 * MIB);
    write(east, 5 * MIB, WRITE_BYTES);
  }

  private void write(Guest vm, int offset, int length) throws IOException {
    Arrays.fill(disk, offset, offset + length, (byte) ++writes);
    for (String io : List.of("write -P %d %d %d".formatted(writes, offset, length), "flush")) {
      JsonNode answer =
          vm.site.call(
              "POST",
              "/nodes/%s/qemu/%d/monitor".formatted(vm.site.node(), vm.id),
              Map.of("command", "qemu-io -d /machine/peripheral/scsi0 \"" + io + "\""));
      assertThat(answer.path("status").asInt()).as("%s", answer).isEqualTo(200);
    }
  }

  private void write(Guest vm) throws IOException {
    write(vm, writes * WRITE_BYTES, WRITE_BYTES);
  }

  private static String path(Guest vm, String key) throws IOException {
    String drive = vm.site.json("qm config " + vm.id).path(key).asString();
    return vm.site.run("pvesm path " + drive.split(",", -1)[0]).strip();
  }

  /** A larger volume must have zeros in the rest. The VM's firmware has never run. */
  private void assertDisks(Guest vm) throws Exception {
    Path expected = Files.write(directory.resolve("expected"), disk);
    for (var one :
        Map.of("scsi0", expected.toString(), "efidisk0", "/usr/share/OVMF/OVMF_VARS_4M.fd")
            .entrySet()) {
      program(
          "qemu-img", "compare", "-U", "-fraw", "-Fraw", one.getValue(), path(vm, one.getKey()));
    }
  }

  @ParameterizedTest
  @FieldSource("TYPES")
  void aVmMigratesThereAndBack(String type) throws Exception {
    map(type);
    createVm();
    for (Guest from : List.of(east, west)) {
      write(from);
      migrate("qm", from, " --online");
      assertDisks(other(from));
    }
    east.run("qm disk resize # scsi0 +64K");
    for (Guest from : List.of(east, west)) {
      write(from);
      from.run("qm stop #");
      migrate("qm", from, "");
      other(from).run("qm start #");
      assertDisks(other(from));
    }
    assertThat(west.run("pvesm list " + type)).doesNotContain("-" + west.id + "-");
  }

  @ParameterizedTest
  @FieldSource("TYPES")
  @Tag(Suite.SMOKE)
  void aVmIsReplicatedThereAndBack(String type) throws Exception {
    map(type);
    west.run("quorate remote set east --history-storage local");
    createVm();
    sync(east);
    write(east);
    assertThat(sent(sync(east))).isLessThan(MIB);
    createPlan(east);
    assertDisks(testCopy(west));
    west.run("quorate recovery test " + plan + " --cleanup");

    write(east);
    long before = received(east);
    east.run("quorate recovery switchover " + plan + FORCE);
    assertDisks(west);
    sync(west);
    write(west);
    assertThat(sync(west)).containsPattern("scsi0: (comparing 128|unchanged)");
    write(west);
    west.run("quorate recovery failback " + plan + FORCE);
    assertDisks(east);
    assertThat(received(east) - before).isLessThan(2 * MIB);

    // The volumes that it left in west grow, and become its disks again.
    east.run("qm disk resize # scsi0 +64K");
    write(east);
    east.run("qm stop #");
    assertThat(sent(sync(east))).isLessThan(MIB);
    west.run("quorate recovery failover " + plan + " --yes");
    assertDisks(west);
  }

  /** Runs a script on the host, in a running container's {@code /data}. */
  private static String inData(Guest container, String script) throws Exception {
    Path root = container.site.directory().resolve("lxc/" + container.id + "/rootfs");
    return program("sh", "-ec", "mkdir -p $0; cd $0; " + script, root.resolve("data").toString());
  }

  private static String files(Guest container) throws Exception {
    return inData(
        container,
        "find . ! -type d -printf '%p %y %U:%G %m %n %l\\n' | sort; cksum big file hard;"
            + " getfacl -n file; getfattr -d file");
  }

  /** Keeps the file's size and time. */
  private String change(Guest container) throws Exception {
    inData(container, "printf " + ++writes + " 1<>big; touch -r file big");
    return files(container);
  }

  @ParameterizedTest
  @FieldSource("TYPES")
  void aContainerMigratesAndIsReplicatedThereAndBack(String type) throws Exception {
    map(type);
    west.run("quorate remote set east --delete history-storage");
    east.run(
        "pct create # local:vztmpl/busybox.tar.zst --unprivileged 1 --memory 64 --start 1"
            + (type.equals("btrfs") ? " --rootfs local:0" : " --rootfs local:0.025"));
    inData(
        east,
        """
        head -c 6M /dev/urandom >big; echo content >file; ln file hard; ln -s /etc/passwd soft
        chown -hR 101000:101001 .; chmod 4750 file
        setfacl -m u:100033:r file; setfattr -n user.note -v kept file
        """);
    String files = change(east);
    migrate("pct", east, " --restart");
    assertThat(files(west)).isEqualTo(files).contains("user:100033:r", "kept");

    sync(west);
    files = change(west);
    assertThat(sent(sync(west))).isLessThan(3 * MIB);
    createPlan(west);
    west.run("pct stop #");
    long before = received(west);
    east.run("quorate recovery failover " + plan + " --yes");
    assertThat(files(east)).isEqualTo(files);

    files = change(east);
    sync(east);
    assertThat(files(testCopy(west))).isEqualTo(files);
    west.run("quorate recovery test " + plan + " --cleanup");
    files = change(east);
    east.run("quorate recovery failback " + plan + FORCE);
    assertThat(files(west)).isEqualTo(files);
    assertThat(received(west) - before).isLessThan(6 * MIB);
    assertThat(sent(sync(west))).isLessThan(3 * MIB);

    stopGuests();
    west.run("quorate recovery remove " + plan);
    west.run("quorate remote forget #");
    await().until(() -> !west.site.run("pvesm list " + type).contains(west.id + "-remote-staging"));
    if (type.equals("zfspool")) {
      west.run("pct move-volume # rootfs zfspool --delete");
      assertThat(west.run("pct config #")).contains("rootfs: zfspool:subvol-");
      assertThat(program("zfs", "list", "-t", "snapshot")).doesNotContain("-" + west.id + "-");
    }
    Guest returned = new Guest(east.site, east.id + 1);
    west.run("pct remote-migrate # " + returned.id + " east --delete");
    returned.run("pct start #");
    assertThat(files(returned)).isEqualTo(files);
  }
}
