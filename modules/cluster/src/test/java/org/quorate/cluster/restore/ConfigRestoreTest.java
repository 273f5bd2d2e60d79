package org.quorate.cluster.restore;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.testing.Seeds;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Property;
import org.quorate.tree.Tree;
import org.quorate.tree.restore.GuestTraces;
import org.quorate.tree.restore.RestoreMode;
import org.quorate.tree.restore.RestoredText;
import org.quorate.tree.restore.SavedGuest;

class ConfigRestoreTest {
  private static final NodeName NODE1 = new NodeName("node1");
  private static final NodeName NODE2 = new NodeName("node2");
  private static final String ON_1 = "nodes/node1/qemu-server/100.conf";
  private static final String ON_2 = "nodes/node2/qemu-server/100.conf";
  private static final GuestTraces NOTHING =
      new GuestTraces(false, false, true, List.of("missing"), List.of());
  private static final GuestTraces VOLUMES =
      new GuestTraces(false, false, true, List.of(), List.of());

  @TempDir Path copy;
  @TempDir Path pve;
  private final Map<NodeName, GuestTraces> traces = new HashMap<>();
  private final Set<VmId> running = new HashSet<>();
  private final Set<NodeName> poweredOff = new HashSet<>();
  private Optional<SavedFiles> stored = Optional.empty();
  private boolean node2Online = true;
  private String lockedFile = "";
  private int quorateFor = Integer.MAX_VALUE;

  private final class Nodes implements GuestNodes {
    @Override
    public GuestTraces traces(NodeName node, SavedGuest guest) {
      return traces.getOrDefault(node, NOTHING);
    }

    @Override
    public RestoredText restore(NodeName node, SavedGuest guest, boolean exists, RestoreMode mode)
        throws IOException {
      if (!mode.dryRun()) {
        put(pve, guest.type().configPath(node, guest.vmid()), guest.text());
      }
      return new RestoredText(guest.text(), List.of());
    }

    @Override
    public Set<VmId> running(NodeName node) {
      return running;
    }
  }

  private static void put(Path root, String path, String text) throws IOException {
    Files.createDirectories(root.resolve(path).getParent());
    Files.writeString(root.resolve(path), text);
  }

  private String run(boolean dryRun, boolean force, String... paths) throws IOException {
    List<ClusterNode> nodes =
        List.of(
            new ClusterNode(NODE1, 1, true, true, ""),
            new ClusterNode(NODE2, 2, node2Online, node2Online, ""));
    Files.createDirectories(copy.resolve("nodes"));
    try (Tree tree = new Tree(pve, Tree.LIMIT)) {
      return new ConfigRestore(
              tree,
              (file, edit) -> {
                if (file.equals(lockedFile)) {
                  throw new Refused("lock timeout");
                }
                edit.call();
              },
              () ->
                  new ClusterInfo(NODE1, 1, true, quorateFor-- > 0, true, false, "c", 1, 1, nodes),
              new Nodes(),
              (_, saved, _, _, _) -> saved)
              .run(
                  stored.orElseGet(() -> SavedFiles.read(copy)),
                  new RestoreSelection(
                      List.of(paths),
                      new RestoreMode(dryRun, force, false),
                      false,
                      Optional.empty(),
                      poweredOff),
                  _ -> {})
              .stream()
              .filter(RestoredFile::matters)
              .flatMap(file -> file.lines().stream())
              .collect(Collectors.joining("\n"));
    }
  }

  private String restore(String... paths) throws IOException {
    return run(false, false, paths);
  }

  @Test
  void stateAndMembershipDoNotComeBackEvenByForce() throws IOException {
    for (String path :
        List.of(
            "corosync.conf",
            "ha/manager_status",
            "ha/crm_commands",
            "ha/ledger/node2",
            "ha/quorate-held.cfg",
            "replicas/100",
            "remote-guests/confirmations",
            "recovery/activations.json",
            "nodes/node1/replicas",
            "nodes/node1/lrm_status",
            "nodes/node1/local-data",
            "priv/lock/a/b",
            "priv/backup-runs/node1",
            "priv/rolling-update.json",
            "priv/quorate-join-tokens",
            "priv/quorate-revoked-tickets.cfg",
            "user.cfg.tmp.1")) {
      put(copy, path, "old");
      assertThat(run(false, true, path)).startsWith("skip");
    }
    put(copy, "priv/pve-root-ca.key", "old");
    assertThat(restore()).isEmpty();
    assertThat(pve).isEmptyDirectory();
  }

  @Test
  void aGuestStaysOnItsNodeAndKeepsItsType() throws IOException {
    put(copy, ON_1, "memory: 32\n");
    put(pve, ON_2, "memory: 64\n");
    put(copy, "nodes/node1/qemu-server/101.conf", "memory: 32\n");
    put(pve, "nodes/node2/lxc/101.conf", "memory: 64\n");
    assertThat(restore()).contains("change " + ON_2, "another type");
    assertThat(pve.resolve("nodes/node1")).doesNotExist();
  }

  @Test
  void aDeletedGuestReturnsOnlyWhereItsProcessOrItsDataIs() throws IOException {
    put(copy, ON_1, "memory: 32\n");
    traces.put(NODE2, VOLUMES);
    assertThat(run(true, false)).startsWith("create " + ON_2);
    put(copy, "replicas/100", "");
    assertThat(restore()).startsWith("skip").contains("replica");
    traces.put(NODE1, VOLUMES);
    assertThat(restore()).startsWith("skip").contains("--target");
    traces.put(NODE2, new GuestTraces(false, false, true, List.of("missing"), List.of("b:disk")));
    assertThat(restore()).startsWith("skip").contains("may have moved");
    traces.put(NODE2, new GuestTraces(true, false, true, List.of(), List.of()));
    assertThat(restore("100")).startsWith("create " + ON_2);
  }

  @Test
  void aSilentOrFormerNodeMayStillRunADeletedGuest() throws IOException {
    put(copy, ON_1, "memory: 32\n");
    put(copy, "nodes/old/pve-ssl.pem", "");
    node2Online = false;
    assertThat(run(false, true, "100")).startsWith("skip").endsWith("--powered-off node2,old");
    poweredOff.addAll(List.of(NODE2, new NodeName("old")));
    assertThat(restore()).isEqualTo("create " + ON_1);
  }

  @Test
  void haNeitherStartsNorStopsNorMovesAGuest() throws IOException {
    put(pve, ON_2, "");
    put(pve, "nodes/node1/lxc/101.conf", "");
    put(pve, "nodes/node1/lxc/103.conf", "");
    put(pve, "ha/resources.cfg", "ct: 103\n");
    running.add(VmId.parse("100"));
    put(copy, "ha/resources.cfg", "vm: 100\n\tstate stopped\n\nct: 101\n\nvm: 102\n");
    assertThat(restore()).contains("vm:102 is left out");
    assertThat(pve.resolve("ha/resources.cfg"))
        .content()
        .isEqualToIgnoringWhitespace("vm: 100 state started ct: 101 state stopped ct: 103");
    put(copy, "ha/rules.cfg", "node-affinity: home\n\tnodes node1:2,node2\n\tresources vm:100\n");
    assertThat(restore()).contains("skip   ha/rules.cfg", "might migrate VM 100");
    running.clear();
    assertThat(restore()).contains("create ha/rules.cfg");
  }

  @Test
  void storagesAndReplicationJobsFollowTheGuests() throws IOException {
    put(pve, ON_2, "scsi0: a:100/vm-100-disk-0.raw\n");
    put(pve, "storage.cfg", "dir: a\n\tpath /new\n");
    put(copy, "storage.cfg", "dir: a\n\tpath /old\n\ndir: b\n\tpath /b\n");
    put(
        copy,
        "replication.cfg",
        "local: 100-0\n\ttarget node2\n\tsource node1\n\nlocal: 101-0\n\ttarget node2\n");
    assertThat(restore()).contains("VM 100 uses it", "101-0 is left out");
    assertThat(pve.resolve("storage.cfg")).content().contains("/new", "/b").doesNotContain("/old");
    assertThat(pve.resolve("replication.cfg")).content().contains("target node1", "source node2");
    assertThat(restore()).doesNotContain("change ", "create ");
  }

  @Test
  void anInterruptedRestoreIsCompletedAsThePreviewSaid() throws IOException {
    put(copy, "datacenter.cfg", "max_workers: 3\n");
    put(copy, ON_1, "memory: 32\n");
    put(copy, "ha/resources.cfg", "vm: 100\n");
    String preview = run(true, false);
    assertThat(pve).isEmptyDirectory();
    quorateFor = 3;
    assertThatThrownBy(this::restore).hasMessageContaining("without quorum");
    quorateFor = Integer.MAX_VALUE;
    assertThat("create datacenter.cfg\n" + restore()).isEqualTo(preview);
  }

  @Test
  void badRequestsAreRefused() {
    assertThatThrownBy(() -> restore("typo.cfg")).hasMessageContaining("nothing to restore");
    assertThatThrownBy(() -> run(false, true)).isInstanceOf(Refused.class);
    assertThatThrownBy(() -> SavedFiles.read(pve)).hasMessageContaining("not a copy of /etc/pve");
  }

  @Property(tries = 30)
  void aDamagedFileAffectsNoOther(@ForAll String text) throws IOException {
    for (String path :
        List.of("storage.cfg", "replication.cfg", "ha/rules.cfg", "ha/resources.cfg")) {
      put(
          copy,
          path,
          new String(
              ("vm: 100\n\tnodes " + text).getBytes(StandardCharsets.UTF_8),
              StandardCharsets.UTF_8));
    }
    put(copy, ON_1, "memory: 32\n");
    assertThat(run(true, false)).contains("create " + ON_1);
  }

  @Test
  void aFormerMemberIsLeftOutButAMisspelledNodeStillDisablesItsPriority() throws IOException {
    String kept =
        "device pdu fence_apc ip=10.0.0.8\nconnect pdu node=node1 plug=1\nconnect pdu:2 node=nod2 plug=2\n";
    put(copy, "nodes/old/pve-ssl.pem", "");
    put(
        copy,
        "ha/fence.cfg",
        kept
            + "connect pdu node=old plug=3\ndevice bmc fence_ipmilan ip=10.0.0.9\nconnect bmc node=old\n");
    put(copy, "storage.cfg", "dir: a\n\tpath /a\n\tnodes node1,old\n");
    put(copy, "ha/rules.cfg", "node-affinity: a\n\tnodes old:2,node2\n\tresources vm:100\n");
    assertThat(restore()).contains("node old is left out");
    assertThat(pve.resolve("ha/fence.cfg")).hasContent(kept);
    assertThat(pve.resolve("storage.cfg")).content().contains("node1").doesNotContain("old");
    assertThat(pve.resolve("ha/rules.cfg")).content().contains("node2").doesNotContain("old");
    assertThat(restore()).doesNotContain("change ", "create ");
  }

  /** In a file's text, {@code >} begins an indented line, and {@code /} a section. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
"""
rules | node-affinity: home>nodes node1>resources vm:100/resource-affinity: pair>affinity positive>resources vm:100,ct:101 | CT 101, VM 100
rules | node-affinity: home>nodes gone:2,node2:1>resources vm:100 |
rules | node-affinity: one>nodes node1>resources vm:100/node-affinity: two>nodes node2>resources vm:100 |
rules | resource-affinity: apart>affinity negative>resources vm:100,ct:101 | CT 101, VM 100
quorate-rules | resource-affinity: apart>affinity negative>resources vm:100,ct:101 | CT 101, VM 100
quorate-rules | resource-affinity: pair>affinity positive>resources vm:100,ct:101 |
groups | group: first>nodes node1 | CT 101
""")
  void restoredRulesAreEvaluatedAsHaDoes(String file, String text, String moved)
      throws IOException {
    put(pve, ON_2, "");
    put(pve, "nodes/node2/lxc/101.conf", "");
    put(pve, "ha/resources.cfg", "vm: 100\n\nct: 101\n\tgroup first\n");
    running.addAll(List.of(VmId.parse("100"), VmId.parse("101")));
    put(copy, "ha/" + file + ".cfg", text.replace(">", "\n\t").replace("/", "\n\n") + "\n");
    assertThat(restore()).contains(moved == null ? "create ha/" : "might migrate " + moved + " to");
  }

  @Test
  void aDeletedGuestReturnsAfterItsFirewallRules() throws IOException {
    put(copy, ON_1, "memory: 32\n");
    put(copy, "firewall/100.fw", "saved");
    put(copy, "firewall/last-valid/100.json", "{}");
    assertThat(restore("100")).isEqualTo("create firewall/100.fw\ncreate " + ON_1);
    put(pve, "firewall/100.fw", "edited");
    assertThat(restore()).isEqualTo("change firewall/100.fw");
  }

  @Test
  void aDeletedGuestDoesNotReturnWhileTheFirewallIsLocked() throws IOException {
    put(copy, ON_1, "memory: 32\n");
    put(copy, "firewall/100.fw", "saved");
    lockedFile = "firewall/cluster.fw";
    assertThat(restore("100")).contains("lock timeout", "firewall/100.fw was not restored");
    put(pve, "firewall/100.fw", "saved");
    put(copy, "firewall/cluster.fw", "[OPTIONS]\nenable: 1\n");
    assertThat(restore()).contains("firewall/cluster.fw was not restored");
    assertThat(pve.resolve(ON_1)).doesNotExist();
    lockedFile = "";
    assertThat(restore()).contains("create " + ON_1);
  }

  @Test
  void anotherGuestWithTheIdKeepsItsFirewallRules() throws IOException {
    put(copy, ON_1, "memory: 32\n");
    put(copy, "firewall/100.fw", "saved");
    put(pve, "nodes/node1/lxc/100.conf", "");
    put(pve, "firewall/100.fw", "its own");
    assertThat(restore()).contains("its guest was not restored");
    assertThat(pve.resolve("firewall/100.fw")).hasContent("its own");
  }

  @Test
  void firewallRulesThatWereNeverEnforcedAreAnnounced() throws IOException {
    put(copy, "firewall/cluster.fw", "[OPTIONS]\nenable: 1\n");
    assertThat(run(true, false)).contains("take effect at once");
    put(copy, "firewall/enforced", "yes");
    assertThat(run(true, false)).contains("cluster.fw").doesNotContain("take effect");
  }

  private static byte[] stream(Map<String, String> texts) {
    SortedMap<String, byte[]> files = new TreeMap<>();
    texts.forEach((path, text) -> files.put(path, text.getBytes(UTF_8)));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ConfigStream.encode(files).forEach(part -> out.writeBytes(part.array()));
    return out.toByteArray();
  }

  private static SavedFiles decode(byte[] stream) throws IOException {
    return ConfigStream.decode(new ByteArrayInputStream(stream), new StorageId("vault"));
  }

  @Test
  void aBackupHasNoEncryptionKeysAndItsDatastoreStaysReadable() throws IOException {
    String storages =
        "datastore: vault\n\tpath /old\n\tprune-backups keep-last=1\n\ndatastore: far\n\tpath /far\n\tencryption-key 01\n";
    byte[] stream =
        stream(
            Map.of(
                "storage.cfg",
                storages,
                "priv/storage/far.enc",
                "SECRET",
                "priv/remotes/endpoint-0123456789ab.token",
                "SECRET",
                "priv/storage/datastore-01.enc",
                "SECRET",
                "priv/storage/datastore-01.enc.tmp.7",
                "SECRET",
                "priv/storage/nas.pw",
                "password"));
    assertThat(new String(stream, UTF_8)).doesNotContain("SECRET");
    stored = Optional.of(decode(stream));
    put(pve, "storage.cfg", "datastore: vault\n\tpath /new\n");
    assertThat(restore())
        .contains("'vault' stays as it is", "import that of storage 'far'", "nas.pw");
    assertThat(pve.resolve("storage.cfg"))
        .content()
        .contains("/new", "/far")
        .doesNotContain("keep-last");

    put(pve, "storage.cfg", "datastore: vault\n\tpath /old\n");
    assertThat(restore()).doesNotContain("stays");
    assertThat(pve.resolve("storage.cfg")).hasContent(storages);

    put(pve, "storage.cfg", "datastore: vault\n\tpath /far\n");
    assertThat(restore()).contains("'far' is left out");
    assertThat(pve.resolve("storage.cfg")).content().containsOnlyOnce("/far");
  }

  @Test
  void aMutatedBackupIsRefusedOrStaysInsideTheTree() throws IOException {
    Random random = new Random(Seeds.ofRun());
    for (int round = 0; round < 2000; round++) {
      byte[] bytes = stream(Map.of("a./b", "one", "c/.d/e", ""));
      assertThatThrownBy(() -> decode(Arrays.copyOf(bytes, random.nextInt(bytes.length))))
          .isInstanceOf(InvalidInput.class);
      bytes[random.nextInt(bytes.length)] = (byte) "./\0\1\377".charAt(random.nextInt(5));
      try {
        assertThat(decode(bytes).select(List.of()))
            .noneMatch(path -> path.matches("(?s)/.*|(.*/)?\\.\\.(/.*)?"));
      } catch (InvalidInput refused) {
        assertThat(refused).hasMessageContaining("not a valid copy");
      }
    }
  }

  /** Each secret has the word SECRET. */
  private static final Map<String, String> WITH_SECRETS =
      Map.ofEntries(
          Map.entry(
              ON_1,
              "args: -spice password=SECRET\ncipassword: SECRET\nefidisk0: a:b,pre-enrolled-keys=1\n\n[old]\ncipassword: SECRET2\n"),
          Map.entry(
              "nodes/node1/lxc/200.conf",
              "env: A=SECRET\nfeatures: keyctl=1\nlxc.environment = B=SECRET\n"),
          Map.entry(
              "ceph.conf", "[client]\n\tkeyring = /k\n\trgw admin password = SECRET\\\nSECRET\n"),
          Map.entry("datacenter.cfg", "http_proxy: me:SECRET@proxy\nkeyboard: fr\n"),
          Map.entry(
              "domains.cfg",
              "openid: sso\n\tclient-key SECRET\n\ttfa type=yubico,id=1,key=SECRET\n"),
          Map.entry(
              "ha/fence.cfg",
              "device a fence_x password=\"SE\\\"CRET SECRET\" ip=1 password_file=f\n#device b fence_x community=SECRET\n"),
          Map.entry("ha/quorate-probes.cfg", "probe: vm:100\n\turl https://me:SECRET/@web/\n"),
          Map.entry(
              "notifications.cfg",
              "webhook: chat\n\turl https://chat/SECRET\n\theader name=A,value=SECRET\n\tmethod post\n"),
          Map.entry(
              "status.cfg",
              "opentelemetry: otel\n\totel-headers SECRET\n\ttoken SECRET\n\tport 1\n"),
          Map.entry(
              "storage.cfg",
              "cifs: nas\n\toptions user=me%SECRET\n\tshare a\n\ndatastore: far\n\tpath /far\n\tencryption-key 01\n"),
          Map.entry(
              "user.cfg",
              "user:ann@pam:1:0:::::SECRET:\nuser:bob@pam:1:0::::::\nuser:eve@pam:1:0::::::\ntoken:ann@pam!t:0:1::\n"),
          Map.entry("priv/quorate-tfa.json", "{\"bob@pam\": [{\"key\": \"SECRET\"}]}"),
          Map.entry("priv/pve-root-ca.key", "SECRET"),
          Map.entry("priv/shadow.cfg", "SECRET"),
          Map.entry("pve-www.key", "SECRET"),
          Map.entry("nodes/node1/pve-ssl.key", "SECRET"),
          Map.entry("nodes/node1/pveproxy-ssl.key", "SECRET"),
          Map.entry("corosync.conf", "totem {\n  key: SECRET\n  token: 3000\n}\n"),
          Map.entry("sdn/dns.cfg", "SECRET"),
          Map.entry("own-script.env", "SECRET"));

  private String storeWithoutSecrets() throws IOException {
    SortedMap<String, byte[]> files = new TreeMap<>();
    WITH_SECRETS.forEach((path, text) -> files.put(path, text.getBytes(UTF_8)));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ConfigStream.encodeWithoutSecrets(files).forEach(part -> out.writeBytes(part.array()));
    stored = Optional.of(decode(out.toByteArray()));
    return out.toString(UTF_8);
  }

  @Test
  void anUnencryptedBackupHasNoSecret() throws IOException {
    assertThat(storeWithoutSecrets())
        .doesNotContain("CRET")
        .contains("pre-enrolled-keys=1", "keyctl=1", "keyring = /k", "keyboard: fr", "token: 3000")
        .contains("ip=1 password_file=f", "encryption-key 01", "token:ann@pam!t");
  }

  @Test
  void aRestoreWithoutSecretsKeepsThoseOfTheCluster() throws IOException {
    storeWithoutSecrets();
    for (Map.Entry<String, String> file : WITH_SECRETS.entrySet()) {
      put(pve, file.getKey(), file.getValue());
    }
    put(pve, "ha/fence.cfg", "device a fence_x ip=2 password=new");
    put(pve, "status.cfg", "opentelemetry: otel\n\tport 2\n\ttoken new");
    assertThat(restore().lines().filter(line -> !line.startsWith(" ")))
        .containsExactly("change status.cfg", "change ha/fence.cfg");
    assertThat(pve.resolve("ha/fence.cfg"))
        .content()
        .startsWith("device a fence_x password=new ip=1");
    assertThat(pve.resolve("status.cfg"))
        .hasContent("opentelemetry: otel\n\ttoken new\n\tport 1\n");
  }

  @Test
  void aRebuildWithoutSecretsNamesThemAndAdmitsNobodyWithoutTheirSecondFactor() throws IOException {
    storeWithoutSecrets();
    assertThat(restore("priv", "storage.cfg"))
        .contains("create storage.cfg", "'options' of 'cifs: nas': enter it again", "pveum passwd")
        .doesNotContain("skip", "pve-root-ca.key");
    assertThat(restore())
        .contains("'cipassword'", "'password' of 'device a'", "own-script.env", "'bob@pam'")
        .doesNotContain("skip", "eve@pam");
    assertThat(pve.resolve("user.cfg"))
        .content()
        .contains("ann@pam:1:0:::::x:", "bob@pam:1:0:::::x:", "eve@pam:1:0::::::");
    assertThat(restore("priv/shadow.cfg")).startsWith("skip");
  }

  @Test
  void theCopyBeforeARestoreOutlastsThoseFromTheFuture() throws IOException {
    for (int year = 2030; year < 2050; year++) {
      put(copy, "config.db.before-restore-" + year, "");
    }
    Path saved = Files.createFile(copy.resolve("config.db.before-restore-2027"));
    ConfigCopies.prune(copy, saved);
    assertThat(saved).exists();
    assertThat(copy.toFile().list()).hasSize(20);
  }
}
