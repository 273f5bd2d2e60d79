package org.quorate.dist.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.quorate.guest.belongings.Belonging;
import org.quorate.linux.tls.VerifiedTls;
import org.quorate.model.GuestType;
import org.quorate.testing.Suite;

/** What a second cluster says beforehand, refuses, and leaves to an administrator. */
@Tag(Suite.CONTAINERS)
class SecondClusterRulesTest {

  private static final Duration LIMIT = Duration.ofMinutes(2);

  /** The VMs have no operating system that could shut down. */
  private static final String FORCE = " --force-stop --shutdown-timeout 1";

  @RegisterExtension static final SharedClusters SHARED = SharedClusters.paired();
  @RegisterExtension static final Bridges BRIDGES = new Bridges(List.of("vmbr0"));

  private static final TwoClusters clusters = SHARED.clusters();
  private static final Site east = clusters.east();
  private static final Site west = clusters.west();

  private static void create(int vmid, String options) throws IOException {
    east.run(
        ("qm create "
                + vmid
                + " --memory 32 --kvm 0 --vga none --scsi0 local:0.002,format=qcow2 "
                + options)
            .strip());
  }

  /** Returns the log of the sync. */
  private static String protect(int vmid) throws IOException {
    String log = east.run("quorate remote sync " + vmid + " west");
    east.run("quorate recovery create p" + vmid + " --remote west --guests " + vmid);
    await()
        .atMost(LIMIT)
        .until(() -> east.json("quorate recovery show p" + vmid).path("delivered").asInt() == 1);
    return log;
  }

  private static void awaitFinding(Site site, String text) {
    await()
        .atMost(LIMIT)
        .untilAsserted(() -> assertThat(site.attempt("quorate doctor").output()).contains(text));
  }

  @Test
  void aGuestThatCouldNotStartThereIsReportedAndKeepsRunningHere() throws IOException {
    Files.writeString(
        Files.createDirectories(east.storage().resolve("snippets")).resolve("a.yaml"),
        "#cloud-config\n");
    create(100, "--ide2 local:cloudinit --cicustom user=local:snippets/a.yaml");
    east.run("qm start 100");
    east.run("quorate remote replicate west --guests 100 --schedule yearly --rate 2.5");
    String process =
        east.run("qm status 100 --verbose").replaceFirst("(?s).*\\bpid: (\\d+).*", "$1");

    assertThat(protect(100)).contains("could not start", "a.yaml");
    assertThat(east.run("quorate recovery show p100")).contains("warnings", "a.yaml");
    assertThat(west.refusal("quorate recovery failover p100")).contains("a.yaml");
    awaitFinding(east, "warns about a failover of guest 100");
    awaitFinding(west, "after a failover, VM 100 could not start");
    assertThat(east.refusal("quorate recovery switchover p100" + FORCE)).contains("a.yaml");
    assertThat(east.run("qm status 100 --verbose")).contains("pid: " + process);

    Files.copy(
        east.storage().resolve("snippets/a.yaml"),
        Files.createDirectories(west.storage().resolve("snippets")).resolve("a.yaml"));
    east.run("quorate recovery switchover p100" + FORCE);
    assertThat(west.etcPve().resolve("remote-replication.cfg"))
        .content()
        .contains("rate 2.5", "schedule yearly");

    west.run("quorate recovery failback p100" + FORCE);
    east.run("qm stop 100");
    east.run("quorate remote job set west-100 --schedule monthly --delete rate");
    east.run("quorate recovery switchover p100");
    assertThat(west.run("quorate remote job list").lines().filter(job -> job.contains("east-100")))
        .singleElement()
        .asString()
        .contains("monthly")
        .doesNotContain("2.5");
  }

  @Test
  void aGuestLosesItsFilterOnlyOnRequest() throws IOException {
    String firewall = "pvesh set /cluster/firewall/options --enable ";
    for (int vmid : List.of(200, 201)) {
      create(vmid, "--net0 virtio,bridge=vmbr0");
      east.run("qm snapshot " + vmid + " open");
      east.run("qm set " + vmid + " --net0 virtio,bridge=vmbr0,firewall=1");
      east.run("pvesh set /nodes/east1/qemu/" + vmid + "/firewall/options --enable 1");
    }
    east.run("qm delsnapshot 201 open");
    east.run(firewall + 1);
    var withoutANodeReport = east.attempt("pve-firewall enforce");
    try {
      assertThat(east.refusal("qm remote-migrate 201 west")).contains("--allow-unfiltered");
      assertThat(east.run("qm remote-migrate 201 west --delete --allow-unfiltered"))
          .contains("would run unfiltered");
      awaitFinding(west, "VM 201 is not filtered");

      assertThat(protect(200)).contains("would run unfiltered");
      assertThat(east.refusal("quorate recovery switchover p200")).contains("--allow-unfiltered");

      assertThat(east.run("qm rollback 200 open")).contains("does not filter net0");
      awaitFinding(east, "the firewall of VM 200 is enabled, but filters nothing");
    } finally {
      east.run(firewall + 0);
    }
  }

  @Test
  void aStatementFollowsWhatTheRemoteReallyHas() throws IOException {
    create(700, "");
    east.run("quorate remote replicate west --guests 700 --schedule yearly");
    east.run("quorate remote sync 700 west");
    east.run("qm set 700 --scsi1 local:0.001");
    assertThat(east.run("quorate protection 700")).contains("scsi1 is not in this copy");

    east.run("quorate remote job set west-700 --disable 1");
    west.run("quorate remote replica remove 700");
    await()
        .atMost(LIMIT)
        .until(() -> east.run("quorate protection 700").contains("has no recovery point"));
  }

  @Test
  void aReplicaWhoseRulesNameARenamedGroupIsReportedBeforeAFailover() throws IOException {
    String firewall = "pvesh set /cluster/firewall/options --enable ";
    try {
      for (Site site : List.of(east, west)) {
        site.run("pvesh create /cluster/firewall/groups --group shop");
        site.run(firewall + 1);
        var withoutANodeReport = site.attempt("pve-firewall enforce");
      }
      create(710, "--net0 virtio,bridge=vmbr0,firewall=1");
      east.run(
          "pvesh create /nodes/east1/qemu/710/firewall/rules --type group --action shop --enable 1");
      east.run("pvesh set /nodes/east1/qemu/710/firewall/options --enable 1");
      assertThat(protect(710)).doesNotContain("invalid");

      west.run("pvesh create /cluster/firewall/groups --group store --rename shop");
      assertThat(west.refusal("quorate recovery failover p710"))
          .contains("firewall rules are invalid", "'shop'");
    } finally {
      east.run(firewall + 0);
      west.run(firewall + 0);
    }
  }

  @Test
  void aGuestThatReturnsHasItsBackupsAgain() throws IOException {
    create(720, "");
    east.run("vzdump 720 --storage local");
    east.run("qm remote-migrate 720 west --delete");
    await()
        .atMost(LIMIT)
        .until(() -> west.attempt("qm remote-migrate 720 east --delete").exit() == 0);

    east.run("vzdump 720 --storage local --prune-backups keep-last=1");
    assertThat(
            east.json("pvesh get /nodes/east1/storage/local/content --content backup --vmid 720"))
        .hasSize(1);
  }

  @Test
  void aDiskOfTwoGuestsIsRefusedUnlessItStaysBehind() throws IOException {
    create(300, "--scsi1 local:0.001,format=raw,shared=1");
    String disk = new ObservedGuest(east, GuestType.VM, 300).options().get("scsi1");
    east.run("quorate remote replicate west --guests 300 --schedule yearly");
    create(301, "--scsi1 " + disk);

    assertThat(east.refusal("quorate remote replicate west --guests 301"))
        .contains("scsi1 of VM 300");
    assertThat(east.refusal("quorate remote sync 300 west")).contains("scsi1 of VM 301");

    east.run("qm set 300 --scsi1 " + disk + ",replicate=0");
    assertThat(protect(300)).contains("excluded from replication (scsi1)");
    east.run("quorate remote job set west-300 --disable 1");
    assertThat(east.run("quorate protection 300"))
        .contains("all of scsi1 would be lost", "job is disabled");
    assertThat(east.run("quorate recovery show p300")).contains("replication disabled");
    awaitFinding(east, "because job west-300 is disabled");
  }

  private static Path disk(int vmid) throws IOException {
    ObservedGuest guest = new ObservedGuest(east, GuestType.VM, vmid);
    return guest.image(guest.options().get("scsi0")).orElseThrow();
  }

  @Test
  void theCopyThatWasTakenOverCanBeKeptAfterTheFirstReverseSync() throws Exception {
    create(400, "");
    east.run("qm snapshot 400 monday");
    var log = protect(400);
    ObservedGuest.program("qemu-io", "-c", "write -P 77 0 64k", disk(400).toString());
    west.run("quorate recovery failover p400 --yes");
    west.run("qm stop 400");
    west.run("quorate remote sync 400 east");
    assertThat(disk(400)).doesNotExist();

    east.run("quorate remote resolve 400 --keep here");

    ObservedGuest.program("qemu-io", "-r", "-c", "read -P 77 0 64k", disk(400).toString());
    assertThat(east.run("qm listsnapshot 400")).contains("monday");
    // For some seconds after its stop, the other copy's status may still count as a run.
    await()
        .atMost(LIMIT)
        .untilAsserted(() -> {
          west.run("quorate remote resolve 400 --keep there");
          east.run("quorate remote sync 400 west");
        });
    east.run("quorate recovery switchover p400");
    assertThat(new ObservedGuest(west, GuestType.VM, 400).parts().get(Belonging.DISKS))
        .isEqualTo(new ObservedGuest(east, GuestType.VM, 400).parts().get(Belonging.DISKS));
  }

  @Test
  void aRestoredGuestIsToldThatItsOwnReplicaHasItsId() throws IOException {
    create(500, "");
    east.run("quorate remote sync 500 west");
    east.run("qm destroy 500");
    await().atMost(LIMIT).until(() -> !east.run("quorate remote guests").contains("500"));
    create(500, "");

    assertThat(east.refusal("quorate remote sync 500 west"))
        .contains("quorate remote replica remove 500");
  }

  @Test
  void aChangeNeedsTheRightsOnTheGuestsThatItAffects() throws Exception {
    create(600, "");
    east.run("quorate remote replicate west --guests 600 --disable 1");
    var log = protect(600);
    Map<String, Site> requests = new LinkedHashMap<>();
    for (String request :
        List.of(
            "PUT /cluster/remote-replication/jobs/west-600 comment=x",
            "PUT /cluster/remotes/west storage-map=local",
            "PUT /cluster/remotes/west if-unreachable=wait",
            "POST /cluster/remote-guests/start remote=west",
            "POST /cluster/remote-guests/600/resolve keep=here",
            "PUT /cluster/recovery-plans/p600 timeout=9",
            "DELETE /cluster/remote-replication/jobs/west-600 ")) {
      requests.put(request, east);
    }
    requests.put("PUT /cluster/remotes/east replica-keep=keep-last=9", west);
    requests.put("DELETE /cluster/recovery-plans/p600/test ", west);
    Map<Site, String> tokens = new HashMap<>();
    for (Site site : List.of(east, west)) {
      site.run("pveum user add almost@pve");
      site.run("pveum acl modify / --users almost@pve --roles Administrator");
      site.run("pveum acl modify /vms/600 --users almost@pve --roles NoAccess");
      tokens.put(
          site,
          site.json("pveum user token add almost@pve api --privsep 0").path("value").asString());
    }

    for (var request : requests.entrySet()) {
      assertThat(status(request.getValue(), tokens, request.getKey()))
          .as(request.getKey())
          .isEqualTo(403);
    }
    assertThat(status(east, tokens, "PUT /cluster/remotes/west comment=x")).isEqualTo(200);
    for (Site site : List.of(east, west)) {
      site.run("pveum acl delete /vms/600 --users almost@pve --roles NoAccess");
    }
    for (var request : requests.entrySet()) {
      assertThat(status(request.getValue(), tokens, request.getKey()))
          .as(request.getKey())
          .isEqualTo(200);
    }
  }

  /**
   * @param request a verb, a path and a form, with a blank after the first two
   */
  private static int status(Site site, Map<Site, String> tokens, String request)
      throws IOException, InterruptedException {
    String[] words = request.split(" ", -1);
    try (HttpClient client =
        HttpClient.newBuilder().sslContext(VerifiedTls.context(_ -> {})).build()) {
      return client
          .send(
              HttpRequest.newBuilder(
                      URI.create("https://" + site.link().address() + "/api2/json" + words[1]))
                  .header("Authorization", "PVEAPIToken=almost@pve!api=" + tokens.get(site))
                  .header("Content-Type", "application/x-www-form-urlencoded")
                  .method(words[0], HttpRequest.BodyPublishers.ofString(words[2]))
                  .build(),
              HttpResponse.BodyHandlers.discarding())
          .statusCode();
    }
  }
}
