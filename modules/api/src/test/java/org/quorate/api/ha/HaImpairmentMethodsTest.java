package org.quorate.api.ha;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.quorate.api.Verb;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.files.ImpairmentJson;
import org.quorate.ha.impairment.Facility;
import org.quorate.ha.impairment.Impairment;
import org.quorate.ha.impairment.ImpairmentReport;
import org.quorate.ha.impairment.ImpairmentSettings;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/** What the API says about impaired nodes and their guests, and how it edits the settings. */
class HaImpairmentMethodsTest extends HaStory {
  private static final String IMPAIRMENTS = "/cluster/ha/quorate/impairments";
  private static final String OPTIONS = IMPAIRMENTS + "/options";
  private static final String STATUS = "/cluster/ha/status/current";
  private static final String WHY = "/cluster/ha/quorate/why/vm:100";
  private static final Facility BRIDGE = Facility.uplink("vmbr0");
  private static final Facility NAS = Facility.storage("nas");
  private static final String STARTED = "\"state\":\"started\"";

  private final long now = Instant.now().getEpochSecond();

  @BeforeEach
  void anHaGuestAndTwoOthersRunOnTheFirstOfThreeNodes() throws IOException {
    nodes = 3;
    Files.createDirectories(directory.resolve("nodes/node3"));
    manage("100");
    write(
        "nodes/node1/qemu-server/100.conf",
        "scsi0: nas:vm-100-disk-0\nnet0: virtio,bridge=vmbr0\n");
    write("nodes/node1/qemu-server/101.conf", "net0: virtio,bridge=vmbr0\n");
    write("nodes/node1/qemu-server/102.conf", "net0: virtio,bridge=vmbr1\n");
    write("storage.cfg", "nfs: nas\n\tserver 10.0.0.1\n\texport /x\n");
    published.put(
        "node1 quorate-guests",
        "{\"100\":%1$s,\"101\":%1$s,\"102\":%1$s}".formatted("{\"status\":\"running\"}"));
    recorded(STARTED, 0);
    for (String node : List.of("node1", "node2", "node3")) {
      published.put(node + " ha-lrm", Long.toString(now + 3600));
      lacks(node);
    }
  }

  private void recorded(String state, long quarantineOfNode2) throws IOException {
    write(
        "ha/manager_status",
        """
        {"master_node":"node3","timestamp":%d,"node_status":{"node1":"online","node2":"online","node3":"online"},
         "quorate_failures":{"node2":{"times":[],"down":0,"until":%d}},
         "service_status":{"vm:100":{%s,"node":"node1","uid":"a","running":1}}}
        """
            .formatted(now, quarantineOfNode2, state));
  }

  private void lacks(String node, Facility... lost) {
    Set<Facility> working = new HashSet<>(Set.of(BRIDGE, NAS));
    working.removeAll(Set.of(lost));
    List<Impairment> faults =
        Stream.of(lost)
            .map(one -> new Impairment(one, Impairment.Stage.CONFIRMED, 130, "no answer"))
            .toList();
    published.put(
        node + " " + ImpairmentJson.KEY, ImpairmentJson.text(ImpairmentReport.of(faults, working)));
  }

  private String get(String path) {
    return String.valueOf(call(Verb.GET, path, Map.of()));
  }

  private void set(String key, String value) {
    call(Verb.PUT, OPTIONS, Map.of(key, value));
  }

  @Test
  void aGuestWithoutUplinkIsNotPlainlyStartedAndItsFateIsExplained() throws IOException {
    assertThat(get(STATUS)).contains("vm:100 (node1, started)").doesNotContain("impairment");
    lacks("node1", BRIDGE);
    assertThat(get(STATUS))
        .contains(
            "vm:100 (node1, started, no uplink), sid=vm:100, state=started,",
            "node1 (has no uplink on bridge 'vmbr0' (for 130 s): no answer; HA only reports this)");
    assertThat(get(WHY))
        .contains("impairments options --uplink migrate")
        .doesNotContain("that node is eligible");

    set("uplink", "migrate");
    assertThat(get(WHY)).contains("it migrates live to node2");
    assertThat(get(IMPAIRMENTS))
        .contains(
            "node=node1, state=impaired",
            "node=node2, state=healthy",
            "vm:100, outcome=it migrates live to node2",
            "vm:101, outcome=it stays, because HA does not manage it")
        .doesNotContain("vm:102");

    recorded("\"state\":\"migrate\",\"target\":\"node2\"", 0);
    assertThat(get(WHY)).contains("its node node1 has no uplink");
    assertThat(get(IMPAIRMENTS)).contains("it is being moved to node2");
  }

  @Test
  void aGuestsOwnStoragePolicyOverridesTheClusters() {
    lacks("node1", NAS);
    assertThat(get(STATUS)).contains("(node1, started, no storage)");
    assertThat(get(WHY)).contains("options --storage relocate");
    set("storage", "relocate");
    assertThat(get(WHY)).contains("it is restarted on another node");
    call(Verb.PUT, RESOURCES + "/vm:100", Map.of("impaired-storage", "wait"));
    assertThat(get(WHY)).contains("its own setting is 'impaired-storage wait'");
  }

  @Test
  void aNodeWithoutACurrentAndCompleteReportIsUnknown() {
    published.remove("node1 " + ImpairmentJson.KEY);
    published.remove("node2 ha-lrm");
    published.put("node3 " + ImpairmentJson.KEY, "{\"away\":{}}");
    assertThat(get(IMPAIRMENTS))
        .contains("node1, state=unknown", "node2, state=unknown", "node3, state=unknown");
    assertThat(get(OPTIONS)).contains("the HA master node3 runs Quorate 0.3.0 or older");
  }

  @Test
  void aQuarantinePreventsFailbackOnlyIfThatIsEnabledAndCanBeReleased() throws IOException {
    write("ha/rules.cfg", "node-affinity: home\n\tresources vm:100\n\tnodes node2\n");
    refused(Verb.POST, IMPAIRMENTS + "/release/node2", Map.of(), "is not quarantined");
    recorded(STARTED, now + 7200);
    assertThat(get(STATUS)).contains("for another 60 min; HA only reports this");
    assertThat(get(WHY)).contains("it migrates to node2").doesNotContain("does not fail back");

    set("quarantine", "avoid");
    assertThat(get(STATUS)).contains("the node gets no new HA guests");
    assertThat(get(WHY))
        .contains(
            "it does not fail back, because node node2 is quarantined",
            "impairments release node2");
    call(Verb.POST, IMPAIRMENTS + "/release/node2", Map.of());
    assertThat(directory.resolve(HaFiles.COMMANDS)).hasContent("release-node node2");
  }

  @Test
  void aMigrationToAnImpairedNodeWarnsIfTheGuestIsConcerned() throws IOException {
    NodeName node2 = new NodeName("node2");
    lacks("node2", BRIDGE);
    assertThat(
            row(call(Verb.POST, RESOURCES + "/vm:100/migrate", Map.of("node", "node2")))
                .get("warning"))
        .asString()
        .contains("node node2 has no uplink");
    assertThat(commands.objection(ServiceId.parse("vm:101"), node2).orElseThrow().barred())
        .isTrue();
    assertThat(commands.objection(ServiceId.parse("vm:102"), node2)).isEmpty();
    lacks("node1", BRIDGE);
    assertThat(commands.objection(ServiceId.parse("vm:101"), node2).orElseThrow().barred())
        .isFalse();
  }

  @Test
  void anEditKeepsTheRestOfTheFile() throws IOException {
    write("quorate.cfg", "# ours\nimpairments: later=1,max-nodes=2\nha: absorb=1\n");
    Object answer =
        call(
            Verb.PUT,
            OPTIONS,
            Map.of("recommended", "1", "uplink", "avoid", "delete", "max-nodes,hardware"));
    assertThat(answer)
        .asString()
        .contains(
            "unknown option 'later'",
            "no effect without automatic rebalancing",
            "key=uplink, value=avoid");
    refused(Verb.PUT, OPTIONS, Map.of("storage-grace", "1"), "");
    refused(Verb.PUT, OPTIONS, Map.of("uplink-probes", "vmbr0@10.0.0.1,uplink=relocate"), "");
    refused(Verb.PUT, OPTIONS, Map.of("delete", "other"), "");
    refused(Verb.PUT, OPTIONS, Map.of("uplink", "report", "delete", "uplink"), "");
    refused(Verb.PUT, OPTIONS, Map.of("uplink", "report", "digest", "0"), "");
    assertThat(directory.resolve("quorate.cfg"))
        .hasContent(
            "# ours\nimpairments: later=1,uplink=avoid,storage=relocate,quarantine=avoid,pressure=migrate,storage-reset=1\nha: absorb=1\n");
    set("delete", "later,uplink,storage,quarantine,pressure,storage-reset");
    assertThat(directory.resolve("quorate.cfg")).hasContent("# ours\nha: absorb=1\n");
  }

  @Test
  void aNewClusterGetsTheRecommendedActionsUnlessSomeAreSet() throws IOException {
    resources.files().writeNewClusterDefaults();
    assertThat(directory.resolve("quorate.cfg"))
        .hasContent("impairments: " + ImpairmentSettings.RECOMMENDED);
    set("uplink", "report");
    resources.files().writeNewClusterDefaults();
    assertThat(get(OPTIONS)).contains("key=uplink, value=report");
  }
}
