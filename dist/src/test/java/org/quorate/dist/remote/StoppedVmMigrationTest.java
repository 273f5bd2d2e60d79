package org.quorate.dist.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.quorate.dist.remote.Migrations.awaitAbsent;
import static org.quorate.dist.remote.Migrations.awaitEnd;
import static org.quorate.dist.remote.Migrations.bootIn;
import static org.quorate.dist.remote.Migrations.cutWhen;
import static org.quorate.dist.remote.Migrations.phases;
import static org.quorate.dist.remote.Migrations.program;
import static org.quorate.dist.remote.Migrations.reaches;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.api.remote.link.RemoteClient;
import org.quorate.linux.process.Program;
import org.quorate.model.Refused;
import org.quorate.model.Secret;
import org.quorate.remote.pairing.Endpoint;
import org.quorate.remote.pairing.PeerAddress;
import org.quorate.testing.Suite;
import org.quorate.tree.remote.RemoteApi;
import org.quorate.tree.remote.RemoteName;
import tools.jackson.databind.JsonNode;

/** Stopped VMs migrate from east to west, and stay on exactly one side whatever fails. */
@Tag(Suite.GUESTS)
class StoppedVmMigrationTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final Map<String, String> ACKNOWLEDGED = Map.of("acknowledged", "1");

  @RegisterExtension static final SharedClusters SHARED = SharedClusters.paired();
  private static final Path directory = SHARED.directory();
  private static final TwoClusters clusters = SHARED.clusters();
  private static final Site east = clusters.east();
  private static final Site west = clusters.west();

  @AfterEach
  void nothingIsLeft() throws IOException {
    awaitEnd(clusters);
  }

  private static String disk(Site site, int vmid, String key) throws IOException {
    String value = site.json("qm config " + vmid).path(key).asString();
    return site.run("pvesm path " + value.split(",", -1)[0]).strip();
  }

  private static void write(String image, int pattern) throws Exception {
    String format = image.endsWith("qcow2") ? "qcow2" : "raw";
    program("qemu-io", "-f", format, "-c", "write -P " + pattern + " 1M 2M", image);
  }

  private static void create(int vmid) throws Exception {
    east.run("qm create " + vmid + " --scsi0 local:0.01,format=raw --onboot 1");
    write(disk(east, vmid, "scsi0"), vmid % 256);
  }

  private static void assertWhole(Site site, int vmid) throws Exception {
    assertThat(site.json("qm config " + vmid).has("lock")).isFalse();
    String read = "read -P " + vmid % 256 + " 1M 2M";
    program("qemu-io", "-r", "-f", "raw", "-c", read, disk(site, vmid, "scsi0"));
  }

  @Test
  void everyKindOfDiskArrivesThinAndTheSourceIsKeptLocked() throws Exception {
    east.run("qm create 190 --scsi0 local:1,format=qcow2");
    write(disk(east, 190, "scsi0"), 1);
    east.run("qm template 190");
    east.run("qm clone 190 100");
    east.run(
        "qm set 100 --virtio1 local:1,format=raw --sata2 local:0.01,format=qcow2 --ide2 local:cloudinit"
            + " --bios ovmf --efidisk0 local:1,efitype=4m --tpmstate0 local:1 --onboot 1");
    write(disk(east, 100, "virtio1"), 2);
    write(disk(east, 100, "sata2"), 3);
    east.run("qm set 100 --delete sata2");
    east.run("qm set 100 --protection 1");
    Files.writeString(Path.of(disk(east, 100, "tpmstate0")), "the state of a TPM");
    String rules = "[RULES]\nIN ACCEPT -p tcp -dport 22\n";
    Files.writeString(
        Files.createDirectories(east.etcPve().resolve("firewall")).resolve("100.fw"), rules);
    Path resources = Files.createDirectories(east.etcPve().resolve("ha")).resolve("resources.cfg");
    Files.writeString(resources, "vm: 100\n\tstate stopped\n");
    long before = west.link().bytes();

    String log = east.run("qm remote-migrate 100 500 west");

    assertThat(log)
        .contains("virtio1: 100 %", "qm unlock 100", "qm destroy 100")
        .containsPattern("WARN.*ha-manager add vm:500 --state stopped");
    assertThat(resources).content().doesNotContain("100");
    assertThat(west.link().bytes() - before).isLessThan(10 << 20);
    for (String key : List.of("scsi0", "virtio1", "unused0", "efidisk0", "tpmstate0")) {
      program("qemu-img", "compare", disk(east, 100, key), disk(west, 500, key));
    }
    assertThat(program("qemu-img", "info", disk(west, 500, "scsi0")))
        .contains("qcow2")
        .doesNotContain("backing");
    assertThat(Path.of(disk(west, 500, "ide2"))).exists();
    String used = program("du", "-sk", west.storage().resolve("images/500").toString());
    assertThat(Long.parseLong(used.split("\\s", -1)[0])).isLessThan(16 << 10);
    assertThat(west.run("qm config 500"))
        .contains("onboot: 1", "protection: 1")
        .doesNotContain("lock", "-100-");
    assertThat(west.etcPve().resolve("firewall/500.fw")).hasContent(rules);

    awaitEnd(clusters);
    east.restart();
    await().until(() -> !east.run("quorate operations").contains("guest-reattach"));
    assertThat(east.run("qm config 100")).contains("lock: migrated").doesNotContain("onboot");
    assertThat(east.refusal("qm start 100 --skiplock"))
        .contains("migrated to another cluster", "qm unlock 100");
    east.run("qm unlock 100");
    east.run("qm set 100 --protection 0");
    east.run("qm destroy 100");
  }

  @Test
  void anEndpointWithItsOwnTokenLeavesItsSecretNowhere() throws Exception {
    create(101);
    String secret =
        west.json("pveum user token add root@pam mover --privsep 0").path("value").asString();
    String fingerprint =
        program(
                "openssl",
                "x509",
                "-noout",
                "-fingerprint",
                "-sha256",
                "-in",
                west.etcPve().resolve("nodes/west1/pve-ssl.pem").toString())
            .strip()
            .split("=", -1)[1];
    String endpoint =
        "apitoken=PVEAPIToken=root@pam!mover=%s,host=%s,fingerprint=%s"
            .formatted(secret, west.link().address().replace(":", ",port="), fingerprint);
    assertThat(east.refusal("qm remote-migrate 101 " + endpoint))
        .contains("target-storage")
        .doesNotContain(secret);

    Set<String> stored = ConcurrentHashMap.newKeySet(); // in the encoding of its file
    west.link()
        .cutWhen(() -> {
          stored.addAll(storedEndpoints());
          return false;
        });

    String log =
        east.run(
            "qm remote-migrate 101 " + endpoint + " --target-storage 1 --target-bridge 1 --delete");

    assertWhole(west, 101);
    awaitAbsent(east, 101);
    assertThat(stored).hasSize(1);
    for (String form : List.of(secret, stored.iterator().next())) {
      assertThat(log).doesNotContain(form);
      List<String> search =
          List.of("grep", "-rlF", "-D", "skip", "-e", form, east.directory().toString());
      assertThat(Program.run(search, LIMIT).output()).isEmpty();
    }
  }

  private static List<String> storedEndpoints() throws IOException {
    List<String> texts = new ArrayList<>();
    try (var files =
        Files.newDirectoryStream(east.etcPve().resolve("priv/remotes"), "endpoint-*.token")) {
      for (Path file : files) {
        texts.add(Files.readString(file).strip());
      }
    } catch (NoSuchFileException removedMeanwhile) {
      return List.of();
    }
    return texts;
  }

  @Test
  void anExplicitTargetIdNeedsNoValidMapping() throws Exception {
    create(105);
    east.run("quorate remote set west --id-map=-5000");
    try {
      east.run("qm remote-migrate 105 617 west --delete");
    } finally {
      east.run("quorate remote set west --delete id-map");
    }
    assertWhole(west, 617); // the same pattern: 617 % 256 = 105
  }

  @Test
  void refusalsNameTheRemedyAndChangeNothing() throws Exception {
    east.run("qm create 102 --scsi0 local:0.01,format=qcow2");
    east.run("qm snapshot 102 before");
    assertThat(east.refusal("qm remote-migrate 102 west")).contains("qm delsnapshot 102");
    east.run("qm delsnapshot 102 before");
    assertThat(east.refusal("qm remote-migrate 102 wets")).contains("remote 'wets' does not exist");
    west.run("qm create 502 --scsi0 local:0.01");
    assertThat(east.refusal("qm remote-migrate 102 502 west"))
        .contains("choose another target VMID");
    assertThat(east.refusal("qm remote-migrate 102 west --target-storage other")).contains("other");
    west.run("pvesh set /cluster/options --registered-tags gold");
    east.run("qm set 102 --tags gold");
    assertThat(east.refusal("qm remote-migrate 102 west")).contains("the tag 'gold'");
    west.run("pvesh set /cluster/options --delete registered-tags");
    east.run("qm set 102 --args=-S");
    assertThat(east.refusal("qm remote-migrate 102 west")).contains("args");
    east.run("qm set 102 --protection 1");
    assertThat(east.refusal("qm remote-migrate 102 west --delete")).contains("protect");

    assertThat(east.run("qm config 102")).doesNotContain("lock");
    assertThat(Path.of(disk(west, 502, "scsi0"))).exists();
    awaitAbsent(west, 102);
  }

  @Test
  void theTargetAcceptsOnlyACompleteGuest() throws Exception {
    String offer =
        """
        {"identity": "00000000000000aa", "generation": 1, "type": "qemu", "source-vmid": "103",
         "config": "scsi0: local:103/vm-103-disk-0.raw\\nprotection: 1\\n", "ha": false, "vmid": "103",
         "storages": "1", "bridges": "1", "method": "offline", "start": false, "details": {},
         "volumes": {"scsi0": {"bytes": 1048576, "needed-bytes": 1048576, "format": "raw"}}}
        """;
    RemoteApi api = east.api(west);
    String all = "/cluster/remote-peer/migrations";
    for (String damaged :
        List.of(
            "[",
            offer.replace("\"scsi0\":", "\"scsi1\":"),
            offer.replace("1048576", "-1"),
            offer.replace("offline", "other"))) {
      assertThatThrownBy(() -> api.call("POST", all, Map.of("offer", damaged), LIMIT))
          .isInstanceOf(Refused.class);
    }
    api.call("POST", all, Map.of("offer", offer), LIMIT);
    String path = "/nodes/west1/remote-peer/migrations/00000000000000aa";

    assertThatThrownBy(() -> api.call("POST", path + "/commit", Map.of("generation", "2"), LIMIT))
        .hasMessageContaining("not all volumes");
    west.run("qm unlock 103");
    assertThat(west.refusal("qm start 103")).contains("east");
    assertThat(api.call("DELETE", path, Map.of(), LIMIT).path("accepted").asInt()).isZero();
    awaitAbsent(west, 103);
  }

  @Test
  void aSourceIsNotDeletedIfACopyIsRemovedAfterItWasWritten() throws Exception {
    create(171);
    east.run("qm set 171 --scsi1 local:0.01,format=raw");
    write(disk(east, 171, "scsi1"), 1);
    Path first = west.storage().resolve("images/171/vm-171-disk-0.raw");
    long before = west.link().bytes();
    west.link()
        .cutWhen(() -> {
          if (west.link().bytes() - before > 3 << 20) { // the second disk is on its way
            Files.deleteIfExists(first);
          }
          return false;
        });

    assertThat(east.refusal("qm remote-migrate 171 171 west --delete --bwlimit 2048"))
        .contains("removed or replaced");

    awaitEnd(clusters);
    assertWhole(east, 171);
    awaitAbsent(west, 171);
  }

  @Test
  void aLinkThatBreaksDuringTheCopyLeavesTheSource() throws Exception {
    create(104);
    west.link().cutAfter(1 << 20);

    assertThat(east.refusal("qm remote-migrate 104 west --delete"))
        .contains("cannot copy scsi0", "stays in this cluster");

    assertWhole(east, 104);
    awaitAbsent(west, 104);
    clusters.heal();
    awaitEnd(clusters);
    long began = System.nanoTime();
    east.run("qm remote-migrate 104 west --delete --bwlimit 400");
    assertThat(Duration.ofNanos(System.nanoTime() - began)).isGreaterThan(Duration.ofSeconds(4));
    assertWhole(west, 104);
  }

  /** The link breaks with the first message after one side has reached the phase. */
  @ParameterizedTest
  @CsvSource({
    "110, west, receiving, none, east",
    "111, east, releasing, none, east",
    "112, west, arrived,   none, west",
    "113, east, moved,     none, west",
    "114, west, copying,   east, east",
    "115, west, copying,   west, east",
    "116, east, releasing, east, east",
    "117, east, releasing, west, east",
    "118, west, arrived,   east, west",
    "119, west, arrived,   west, west",
    "120, east, moved,     east, west"
  })
  void theGuestEndsOnOneSide(int vmid, String side, String phase, String killed, String owner)
      throws Exception {
    create(vmid);
    Site watched = side.equals("east") ? east : west;
    Site victim = killed.equals("east") ? east : west;
    Path image = directory.resolve("image-" + vmid);
    long halfway = west.link().bytes() + (1 << 20);
    cutWhen(
        clusters,
        () -> {
          boolean reached =
              phase.equals("copying") ? west.link().bytes() > halfway : reaches(watched, phase);
          if (reached) {
            save(victim, image);
          }
          return reached;
        });

    var unused = east.attempt("qm remote-migrate " + vmid + " west --delete");
    assertThat(image).exists();
    if (!killed.equals("none")) {
      restartFrom(victim, image);
    }
    if (!List.of("receiving", "copying").contains(phase)) { // the source has released the guest
      east.refusal("qm start " + vmid + " --skiplock");
      assertThat(east.run("qm config " + vmid)).contains("lock: migrate");
    }
    clusters.heal();

    awaitEnd(clusters);
    assertWhole(owner.equals("east") ? east : west, vmid);
    awaitAbsent(owner.equals("east") ? west : east, vmid);
  }

  private static Path configOn(String node, int vmid) throws IOException {
    return Files.createDirectories(east.etcPve().resolve("nodes/" + node + "/qemu-server"))
        .resolve(vmid + ".conf");
  }

  /** The guest fails over after its release, and has {@code lock} when its migration ends. */
  private static void failOverDuringHandover(int vmid, String options, String lock)
      throws Exception {
    create(vmid);
    cutWhen(clusters, () -> reaches(west, "arrived"));
    assertThat(east.refusal("qm remote-migrate " + vmid + " west" + options))
        .contains("quorate remote resolve " + vmid);
    Path there = Files.move(configOn("east1", vmid), configOn("east2", vmid));
    Files.writeString(there, Files.readString(there).replace("lock: migrate\n", lock));

    clusters.heal();
    await().until(() -> phases(east).isEmpty());
  }

  @Test
  void aSourceThatHasFailedOverAfterItsReleaseIsLockedOrRemoved() throws Exception {
    failOverDuringHandover(136, "", "");
    assertThat(east.run("qm config 136")).contains("lock: migrated").doesNotContain("onboot");

    failOverDuringHandover(137, " --delete", "");
    awaitAbsent(east, 137);
    assertThat(configOn("east2", 137)).doesNotExist();
    assertWhole(west, 137);
  }

  @Test
  void aSourceThatIsInUseOnAnotherNodeKeepsItsClaim() throws Exception {
    failOverDuringHandover(130, " --delete", "lock: backup\n");

    Files.move(configOn("east2", 130), configOn("east1", 130));
    east.run("qm unlock 130");
    assertThat(east.refusal("quorate remote forget 130")).contains("same MAC addresses");
    assertThat(east.refusal("qm start 130")).contains("west");
    east.run("qm destroy 130");
    assertWhole(west, 130);
  }

  @Test
  void aSourceNodeThatReturnsLeavesTheNextGuestWithThatIdAlone() throws Exception {
    create(131);
    Path image = directory.resolve("image-131");
    cutWhen(clusters, () -> reaches(west, "arrived"));
    east.refusal("qm remote-migrate 131 west --delete");
    save(east, image);
    clusters.heal();
    awaitEnd(clusters);
    create(131);
    Path resources = Files.createDirectories(east.etcPve().resolve("ha")).resolve("resources.cfg");
    Files.writeString(resources, "vm: 131\n\tstate stopped\n");

    restore(east, image, "state");
    east.start();

    awaitEnd(clusters);
    assertThat(resources).content().contains("vm: 131");
    assertWhole(east, 131);
  }

  @Test
  void forgettingTheClaimEndsAnUndecidedHandover() throws Exception {
    create(132);
    cutWhen(clusters, () -> reaches(east, "releasing"));
    assertThat(east.refusal("qm remote-migrate 132 west")).contains("quorate remote resolve 132");

    east.run("quorate remote forget 132");

    await().until(() -> phases(east).isEmpty());
    assertWhole(east, 132);
  }

  @Test
  void aGuestThatWasNeverReleasedNeedsNoConfirmationAfterABoot() throws Exception {
    create(133);
    Path image = directory.resolve("image-133");
    long halfway = west.link().bytes() + (1 << 20);
    west.link()
        .cutWhen(() -> {
          boolean reached = west.link().bytes() > halfway;
          if (reached) {
            save(east, image);
          }
          return reached;
        });
    east.refusal("qm remote-migrate 133 west");

    restore(east, image, "pve", "state");
    Files.delete(east.directory().resolve("run/quorate/claims-witness"));
    east.start();

    await().until(() -> phases(east).isEmpty());
    assertThat(east.json("quorate remote guests")).isEmpty();
    assertWhole(east, 133);
  }

  @Test
  void aVolumeThatIsNotCopiedIsNotDeleted() throws Exception {
    east.run("qm create 134 --scsi0 local:0.01,format=raw");
    east.run("pvesm alloc local 134 vm-134-disk-1.raw 1M");
    east.run("qm set 134 --ide2 local:134/vm-134-disk-1.raw,media=cdrom");

    assertThat(east.refusal("qm remote-migrate 134 west --delete"))
        .contains("vm-134-disk-1", "Omit --delete");
  }

  @Test
  void aDeclinedGuestKeepsItsHaResourceAndRules() throws Exception {
    create(135);
    Path ha = Files.createDirectories(east.etcPve().resolve("ha"));
    String resource = "vm: 135\n\tstate stopped\n\tmax_restart 3\n";
    String rule = "node-affinity: home\n\tresources vm:135\n\tnodes east1\n";
    Files.writeString(ha.resolve("resources.cfg"), resource);
    Files.writeString(ha.resolve("rules.cfg"), rule);
    cutWhen(clusters, () -> reaches(east, "releasing"));

    String log = east.refusal("qm remote-migrate 135 west --delete");
    clusters.heal();
    awaitEnd(clusters);

    assertThat(ha.resolve("resources.cfg")).hasContent(resource);
    assertThat(ha.resolve("rules.cfg")).hasContent(rule);
    assertThat(log).as("it might have ended in the background").contains("ha-manager add vm:135");
  }

  /** Only the source can call, as with an endpoint. */
  @ParameterizedTest
  @CsvSource({"140, releasing, arrived", "141, releasing, accepting", "142, moved, arrived"})
  void keepingTheSourceSupersedesAnAcceptedCopy(int vmid, String source, String target)
      throws Exception {
    create(vmid);
    east.run("qm set " + vmid + " --onboot 0");
    cutWhen(clusters, () -> reaches(west, "arrived") && phases(east).contains(source));
    var unused = east.attempt("qm remote-migrate " + vmid + " west --delete");
    bootIn(west, target);

    east.run("quorate remote resolve " + vmid + " --keep here");
    await().until(() -> !phases(east).contains("releasing"));
    west.link().heal();

    await().until(() -> phases(east).isEmpty());
    assertThat(west.refusal("qm start " + vmid)).contains("taken over by remote 'east'");
    assertWhole(west, vmid);
    assertThat(Path.of(disk(east, vmid, "scsi0"))).exists();

    west.run("qm destroy " + vmid);
  }

  /** Hands a VM without disks over, which the target then starts. Returns the migration's path. */
  private static String handOver(int vmid, int cores) throws Exception {
    String offer =
        """
        {"identity": "%1$016d", "generation": 1, "type": "qemu", "source-vmid": "%1$d", "ha": false,
         "config": "memory: 32\\nkvm: 0\\ncores: %2$d\\n", "vmid": "%1$d", "storages": "1",
         "bridges": "1", "method": "offline", "start": true, "details": {}, "volumes": {}}
        """
            .formatted(vmid, cores);
    String path = "/nodes/west1/remote-peer/migrations/%016d".formatted(vmid);
    east.api(west).call("POST", "/cluster/remote-peer/migrations", Map.of("offer", offer), LIMIT);
    east.api(west).call("POST", path + "/commit", Map.of("generation", "2"), LIMIT);
    return path;
  }

  @Test
  void theOutcomeIsRepeatedOnlyToItsSourceUntilThatAcknowledgesIt() throws Exception {
    String path = handOver(143, 999);
    Endpoint third =
        Endpoint.parse(Secret.of(west.run("quorate remote token north --storage local")))
            .at(PeerAddress.parseAll(west.link().address(), 0));

    JsonNode first = east.api(west).call("DELETE", path, Map.of(), LIMIT);
    west.restart();

    assertThat(first.path("problem").asString()).isNotEmpty();
    assertThat(east.api(west).call("DELETE", path, Map.of(), LIMIT)).isEqualTo(first);
    RemoteApi other = new RemoteClient(new RemoteName("west"), third);
    assertThat(other.call("DELETE", path, ACKNOWLEDGED, LIMIT).path("accepted").asInt()).isZero();
    assertThat(east.api(west).call("DELETE", path, ACKNOWLEDGED, LIMIT)).isEqualTo(first);
    assertThat(other.call("DELETE", path, Map.of(), LIMIT).path("accepted").asInt()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"144, starting", "145, arrived"})
  void theSourcesLastRequestEndsTheWaitAfterABoot(int vmid, String phase) throws Exception {
    String path = handOver(vmid, 1);
    west.run("qm stop " + vmid);
    east.link().cut();
    bootIn(west, phase);
    await().until(() -> west.run("quorate remote guests").contains("waiting"));

    assertThat(east.api(west).call("DELETE", path, Map.of(), LIMIT).has("problem")).isFalse();

    assertThat(west.run("quorate remote guests")).doesNotContain("waiting");
    assertThat(west.run("qm status " + vmid))
        .contains(phase.equals("starting") ? "running" : "stopped");
    east.api(west).call("DELETE", path, ACKNOWLEDGED, LIMIT);
    west.run("qm stop " + vmid);
  }

  /** Copies what a daemon that is killed now leaves on its disks. */
  private static void save(Site site, Path image) throws Exception {
    Files.createDirectories(image);
    program(
        "cp",
        "-a",
        site.etcPve().toString(),
        site.directory().resolve("state").toString(),
        site.storage().toString(),
        image.toString());
  }

  private static void restartFrom(Site site, Path image) throws Exception {
    restore(site, image, "pve", "state", "local");
    site.start();
  }

  /** Stops the site, and returns these of its directories to the saved state. */
  private static void restore(Site site, Path image, String... names) throws Exception {
    site.stop();
    for (String name : names) {
      program(
          "rsync",
          "-a",
          "-I",
          "--sparse",
          "--delete",
          image.resolve(name).toString(),
          site.directory().toString());
    }
  }
}
