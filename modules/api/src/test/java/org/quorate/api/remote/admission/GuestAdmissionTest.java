package org.quorate.api.remote.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.access.users.Privileges;
import org.quorate.guest.firewall.GuestFirewall;
import org.quorate.guest.network.Taps;
import org.quorate.model.GuestType;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.storage.node.Storages;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Property;
import org.quorate.tree.Tree;
import org.quorate.tree.remote.GuestDefinition;
import org.quorate.tree.remote.GuestIdentity;
import org.quorate.tree.remote.GuestOwnership;
import org.quorate.tree.remote.Mappings;
import org.quorate.tree.remote.NameMapping;
import org.quorate.tree.remote.Peer;
import org.quorate.tree.remote.RemoteName;
import org.quorate.vm.files.VmConfigStore;

/** An account that may create guests, and use the storage tank and VLAN 7 of the bridge dmz. */
class GuestAdmissionTest {
  private static final NodeName NODE = new NodeName("node1");
  private static final NodeName OTHER_NODE = new NodeName("node2");
  private static final VmId HERE = new VmId(5100);
  private static final Mappings MAPPINGS =
      new Mappings(NameMapping.parse("fast:tank"), NameMapping.parse("vmbr0:dmz"));
  private static final String ROOT = "unprivileged: 1\nrootfs: fast:100/vm-100-disk-0.raw\n";

  private static final List<GuestOwnership.Claim> CLAIMS = new ArrayList<>();

  private static Tree tree;
  private static GuestAdmission admission;

  @BeforeAll
  static void aCluster(@TempDir Path directory) throws IOException {
    Path pve = directory.resolve("pve");
    Files.writeString(
        Files.createDirectories(pve.resolve("nodes/node1/qemu-server")).resolve("200.conf"),
        "cicustom: user=tank:snippets/secret.yml\n");
    Path file =
        Files.writeString(
            pve.resolve("storage.cfg"),
            """
            dir: tank
            \tpath %1$s/tank
            \tcontent images,rootdir,iso,snippets

            dir: local
            \tpath %1$s/local
            \tcontent images,rootdir,iso
            """
                .formatted(directory));
    Storages storages = new Storages(file, NODE);
    tree = new Tree(pve, Tree.LIMIT);
    Privileges users =
        user ->
            Optional.of((path, privilege) ->
                privilege.startsWith("VM.")
                    ? path.startsWith(user.toString().equals("pool@pve") ? "/pool/dr" : "/vms")
                    : (privilege + " " + path)
                        .matches("Datastore.AllocateSpace /storage/(tank|gone)|SDN.Use .*/dmz/7"));
    admission =
        new GuestAdmission(
            new VmConfigStore(pve.resolve("nodes"), NODE),
            new Taps(pve, GuestFirewall.NONE),
            NODE,
            storages,
            tree,
            users,
            (peer, _) -> Optional.of("dr").filter(_ -> peer.name().value().equals("pooled")),
            () -> CLAIMS);
  }

  @AfterAll
  static void close() {
    tree.close();
  }

  private static GuestDefinition sent(GuestType type, String config, Optional<String> firewall) {
    return new GuestDefinition(type, new VmId(100), config, firewall, false);
  }

  private static Peer peer(String name, String user) {
    return new Peer(new RemoteName(name), user + "!incoming", user);
  }

  private static String admit(GuestDefinition sent) throws IOException {
    return admission
        .admit(peer("paris", "paris@pve"), sent, HERE, OTHER_NODE, MAPPINGS, Set.of())
        .config();
  }

  private static String admit(GuestType type, String config) throws IOException {
    return admit(sent(type, config, Optional.empty()));
  }

  @Test
  void theGuestsOfOneSenderMayShareASnippet() throws IOException {
    String config = "cicustom: user=tank:snippets/secret.yml\n";
    try {
      CLAIMS.add(claimOf200("rome"));
      assertThatThrownBy(() -> admit(GuestType.VM, config)).isInstanceOf(Refused.class);
      CLAIMS.add(claimOf200("paris"));
      assertThat(admit(GuestType.VM, config)).contains(config);
    } finally {
      CLAIMS.clear();
    }
  }

  @Test
  void aSenderNeitherAddsNorRemovesARegisteredTag() throws IOException {
    String here = "nodes/node1/qemu-server/" + HERE + ".conf";
    tree.write("datacenter.cfg", "registered-tags: prod;gold\n");
    try {
      assertThat(admit(GuestType.VM, "tags: prod;web\n")).isEqualTo("tags: web\n");
      assertThat(admit(GuestType.CONTAINER, ROOT + "tags: prod\n")).doesNotContain("tags");
      tree.write(here, "tags: gold;old\n");
      assertThat(admit(GuestType.VM, "tags: prod;web\n")).isEqualTo("tags: web;gold\n");
    } finally {
      tree.remove("datacenter.cfg");
      Files.deleteIfExists(tree.root().resolve(here));
    }
  }

  private static GuestOwnership.Claim claimOf200(String remote) {
    return new GuestOwnership.Claim(
        new GuestIdentity("0123456789abcdef"),
        new RemoteName(remote),
        new VmId(200),
        1,
        GuestOwnership.Role.OWNER,
        false);
  }

  @Test
  void aVmGetsThisClustersStoragesAndBridges() throws IOException {
    String config =
        """
        #notes
        efidisk0: fast:100/vm-100-disk-1.raw,efitype=4m
        ide0: tank:iso/kept.iso,media=cdrom
        ide1: local:iso/forbidden.iso,media=cdrom
        ide2: fast:100/vm-100-cloudinit.qcow2,media=cdrom
        layout: standard
        lock: migrate
        meta: creation-qemu=7.2.0,ctime=1700000000
        net0: virtio=BC:24:11:00:00:01,bridge=vmbr0,tag=7
        parent: before
        scsi0: fast:90/base-90-disk-0.qcow2/100/vm-100-disk-0.qcow2,size=1G
        smbios1: uuid=0b6f8c8e-52a5-4f0a-8c55-0d1c6f2f7a11
        tpmstate0: fast:100/vm-100-disk-2.raw,version=v2.0
        unused0: fast:100/vm-100-disk-3.raw
        vmgenid: 0b6f8c8e-52a5-4f0a-8c55-0d1c6f2f7a12
        """;

    assertThat(admit(GuestType.VM, config))
        .isEqualTo(
            config
                .replace("fast:", "tank:")
                .replace("vmbr0", "dmz")
                .replace("local:iso/forbidden.iso", "none")
                .replaceAll("(lock|parent): .*\n", ""));
  }

  @Test
  void aContainerGetsThemToo() throws IOException {
    String config =
        """
        features: nesting=1
        mp0: fast:subvol-100-disk-1,mp=/srv,size=1G
        net0: name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:00:02,tag=7,type=veth
        rootfs: fast:100/vm-100-disk-0.raw,size=1G
        unprivileged: 1
        unused0: fast:100/vm-100-disk-2.raw
        lxc.init.cwd: /srv
        """;

    assertThat(admit(GuestType.CONTAINER, config))
        .isEqualTo(config.replace("fast:", "tank:").replace("vmbr0", "dmz"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          scsi0: local:100/vm-100-disk-0.raw            | /storage/local, Datastore.AllocateSpace
          unused0: local:100/vm-100-disk-0.raw          | /storage/local
          ide2: local:100/vm-100-cloudinit.qcow2,media=cdrom | /storage/local
          vmstatestorage: local                         | /storage/local
          scsi0: gone:100/vm-100-disk-0.raw             | 'gone'
          net0: virtio=BC:24:11:00:00:01,bridge=vmbr0   | /dmz, SDN.Use
          net0: virtio,bridge=vmbr0,tag=7,trunks=8      | /dmz/8
          net0: virtio                                  | without a bridge
          args: -S                                      | only root@pam may change 'args'
          hookscript: tank:snippets/hook.sh             | only root@pam may change 'hookscript'
          hostpci0: 0000:01:00.0                        | only root@pam
          hostpci0: mapping=gpu                         | Mapping.Use
          serial0: /dev/ttyS0                           | only root@pam
          scsi0: /dev/disk/by-id/example                | only root@pam
          scsi0: /srv/disk.raw                          | is not a device
          ide2: cdrom,media=cdrom                       | only root@pam
          scsi0: fast:8                                 | not an existing disk
          scsi0: fast:0,import-from=tank:200/vm-200-disk-0.raw | not an existing disk
          scsi0: fast:iso/other.iso                     | not an existing disk
          scsi0: fast:100/vm-100-disk-0.raw,format=restoring | restoring
          cicustom: user=tank:snippets/secret.yml       | belongs to a guest that you cannot access
          cicustom: user=local:snippets/other.yml       | /storage/local
          vmstate: tank:200/vm-200-state-a.raw          | not a VM option
          memory: much                                  | memory
          name: a~[PENDING]~args: -S                    | the section '[PENDING]'
          name: a~ [before]~args: -S                    | the section
          name: a~no colon                              | line 2
          """)
  void aVmIsRefused(String lines, String reason) {
    assertThatThrownBy(() -> admit(GuestType.VM, lines.replace('~', '\n') + "\n"))
        .isInstanceOf(Refused.class)
        .hasMessageStartingWith("the receiving cluster does not accept VM 100: ")
        .hasMessageContaining(reason);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          mp0: /srv,mp=/srv                       | a bind mount
          mp0: /dev/disk/by-id/example,mp=/srv    | a device mount
          mp0: local:subvol-100-disk-1,mp=/srv    | /storage/local
          mp0: fast:8,mp=/srv                     | not an existing disk
          dev0: /dev/ttyS0                        | a device of the host
          features: mknod=1                       | other than nesting
          hookscript: tank:snippets/hook.sh       | a script that runs on the host
          lxc.apparmor.profile: unconfined        | a raw LXC line
          net0: name=eth0,bridge=vmbr9            | /vmbr9, SDN.Use
          [pve:pending]                           | the section
          """)
  void aContainerIsRefused(String line, String reason) {
    assertThatThrownBy(() -> admit(GuestType.CONTAINER, ROOT + line + "\n"))
        .isInstanceOf(Refused.class)
        .hasMessageContaining(reason);
  }

  @Test
  void aPrivilegedContainerIsRefused() {
    assertThatThrownBy(() -> admit(GuestType.CONTAINER, ROOT.replace("unprivileged: 1\n", "")))
        .hasMessageContaining("a privileged container");
  }

  @Test
  void aDiskOfAnotherGuestDoesNotArriveAsACd() throws IOException {
    assertThat(admit(GuestType.VM, "ide2: tank:200/vm-200-disk-0.raw,media=cdrom\n"))
        .isEqualTo("ide2: none,media=cdrom\n");
  }

  @Test
  void hiddenLineBreaksAndLargeFilesAreRefused() throws IOException {
    assertThatThrownBy(() -> admit(GuestType.VM, "name: a\rargs: -S\n"))
        .hasMessageContaining("control character");
    assertThatThrownBy(() -> admit(GuestType.VM, "#x\n".repeat(50_000)))
        .hasMessageContaining("larger than");
    assertThat(admit(GuestType.VM, "#a%0Aargs: -S\n").lines()).allMatch(l -> l.startsWith("#"));
  }

  @Test
  void firewallRulesMustBeValidInThisCluster() throws IOException {
    admit(sent(GuestType.VM, "", Optional.of("[RULES]\nIN ACCEPT -p tcp -dport 22\n")));

    assertThatThrownBy(() -> admit(sent(GuestType.VM, "", Optional.of("[RULES]\nGROUP web\n"))))
        .hasMessageContainingAll("firewall rules are invalid", "web");
  }

  @Test
  void theAccountMustBeAllowedTheIdOrItsPool() throws IOException {
    GuestDefinition vm = sent(GuestType.VM, "memory: 64\n", Optional.empty());

    assertThat(
            admission.admit(peer("pooled", "pool@pve"), vm, HERE, NODE, MAPPINGS, Set.of()).vmid())
        .isEqualTo(HERE);
    assertThatThrownBy(
            () -> admission.admit(peer("paris", "pool@pve"), vm, HERE, NODE, MAPPINGS, Set.of()))
        .hasMessageContaining("/vms/5100, VM.Allocate");
  }

  @Test
  void theNodeMustHaveTheBridge() {
    GuestDefinition vm = sent(GuestType.VM, "net0: virtio,bridge=vmbr0,tag=7\n", Optional.empty());

    assertThatThrownBy(
            () -> admission.admit(peer("paris", "paris@pve"), vm, HERE, NODE, MAPPINGS, Set.of()))
        .hasMessageContaining("bridge 'dmz'");
  }

  @Property(tries = 200)
  void anyTextIsRefusedOrAdmittedUnchangedAgain(@ForAll String text) throws IOException {
    for (String key : new String[] {"", "#", "scsi0: ", "net0: ", "unused0: ", "mp0: ", "meta: "}) {
      for (GuestType type : GuestType.values()) {
        String admitted;
        try {
          admitted = admit(type, (type == GuestType.VM ? "" : ROOT) + key + text);
        } catch (Refused refused) {
          continue;
        }
        assertThat(admit(type, admitted)).isEqualTo(admitted);
      }
    }
  }
}
