package org.quorate.api.firewall;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.api.Verb.DELETE;
import static org.quorate.api.Verb.GET;
import static org.quorate.api.Verb.POST;
import static org.quorate.api.Verb.PUT;
import static org.quorate.api.firewall.FirewallNode.CLUSTER;
import static org.quorate.api.firewall.FirewallNode.CLUSTER_FILE;
import static org.quorate.api.firewall.FirewallNode.CT;
import static org.quorate.api.firewall.FirewallNode.HOST;
import static org.quorate.api.firewall.FirewallNode.VM;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.api.Method;
import org.quorate.firewall.config.FileKind;
import org.quorate.firewall.config.FirewallOption;
import org.quorate.model.VmId;
import org.quorate.tree.identity.RulesOwner;

/** Rules, options, aliases, IP sets and groups, as clients of Proxmox VE use them. */
class FileMethodsTest {
  @TempDir private Path directory;
  private FirewallNode node;

  @BeforeEach
  void start() throws IOException {
    node = new FirewallNode(directory);
  }

  @AfterEach
  void stop() {
    node.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        CLUSTER + "/rules",
        CLUSTER + "/groups/web",
        HOST + "/rules",
        VM + "/rules",
        CT + "/rules"
      })
  void rulesAreCreatedMovedChangedAndDeleted(String rules) {
    node.call(POST, CLUSTER + "/groups", "group=web");
    node.call(POST, rules, "type=in", "action=DROP", "comment=b", "source=", "log=", "digest=");
    node.call(POST, rules, "type=in", "action=ACCEPT", "macro=SSH", "enable=1", "comment=a");
    node.call(
        POST,
        rules,
        "type=out",
        "action=REJECT",
        "enable=1",
        "pos=9",
        "comment=c",
        "proto=tcp",
        "dport=25",
        "sport=1:9",
        "dest=192.0.2.0/24",
        "log=info");
    assertThat(node.column(rules, "comment")).containsExactly("a", "b", "c");
    assertThat(node.column(rules, "enable")).containsExactly("1", "0", "1");
    assertThat(node.get(rules).get(0).propertyNames())
        .containsExactlyInAnyOrder("pos", "type", "action", "enable", "macro", "comment", "digest");
    assertThat(node.get(rules).at("/2/pos").isInt()).isTrue();
    assertThat(node.get(rules + "/2").toString())
        .contains(
            "\"pos\":\"2\"",
            "\"ipversion\":4",
            "\"dport\":\"25\"",
            "\"sport\":\"1:9\"",
            "\"log\":\"info\"");

    String digest = "digest=" + node.get(rules + "/0").path("digest").asString();
    node.call(PUT, rules + "/0", "moveto=2", "comment=ignored", digest);
    assertThat(node.column(rules, "comment")).containsExactly("b", "a", "c");
    assertThat(node.refusal(DELETE, rules + "/0", digest))
        .contains("detected modified configuration");

    node.call(
        PUT,
        rules + "/2",
        "pos=2",
        "delete=dport,sport",
        "dest=",
        "proto=icmp",
        "icmp-type=echo-request");
    assertThat(node.get(rules + "/2").propertyNames())
        .contains("icmp-type", "log")
        .doesNotContain("dport", "sport", "dest");
    node.call(DELETE, rules + "/0");
    assertThat(node.refusal(GET, rules + "/2")).startsWith("500 no rule at position 2");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "dport=70000",
        "source=nobody",
        "dest=+none",
        "macro=None",
        "action=PASS",
        "iface=eth0",
        "comment=a\nIN ACCEPT",
        "source=10.0.0.1 -log info"
      })
  void aBadFieldIsNamedAndNothingIsWritten(String field) throws IOException {
    assertThat(node.refusal(POST, VM + "/rules", "type=in", "action=DROP", "proto=tcp", field))
        .startsWith("400")
        .contains(field.substring(0, field.indexOf('=') + 1));
    assertThat(node.read("firewall/100.fw")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({CLUSTER + ",CLUSTER", HOST + ",HOST", VM + ",GUEST", CT + ",GUEST"})
  void everyOptionComesBackAndIsCleared(String base, FileKind kind) {
    for (FirewallOption option : FirewallOption.of(kind)) {
      String value = option.defaultValue().isEmpty() ? "ftp" : option.defaultValue();
      node.call(PUT, base + "/options", option.name() + "=" + value);
      assertThat(node.get(base + "/options").path(option.name()))
          .hasToString(value.matches("[0-9]+") ? value : '"' + value + '"');
      node.call(PUT, base + "/options", option.name() + "=");
      assertThat(node.get(base + "/options").propertyNames()).containsExactly("digest");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {CLUSTER, VM, CT})
  void setsHoldNetworksAndAliases(String base) {
    String set = base + "/ipset/admins";
    node.call(POST, base + "/aliases", "name=Office", "cidr=fd00::/64", "comment=Zürich");
    node.call(POST, base + "/ipset", "name=admins", "comment=kept");
    node.call(POST, set, "cidr=192.0.2.0/24", "nomatch=0");
    node.call(POST, set, "cidr=office");
    node.call(PUT, set + "/192.0.2.0%2F24", "nomatch=1");
    node.call(POST, base + "/ipset", "name=admins", "rename=admins");
    assertThat(node.get(set + "/192.0.2.0/24").path("nomatch").asInt()).isOne();
    assertThat(node.column(base + "/refs", "comment")).containsExactly("Zürich", "kept");
    assertThat(node.column(base + "/refs", "ref", "type=ipset")).containsExactly("+admins");

    assertThat(node.refusal(POST, set, "cidr=nobody")).contains("invalid", "'nobody'");
    assertThat(node.refusal(POST, base + "/ipset", "name=admins")).contains("already exists");
    assertThat(node.refusal(DELETE, base + "/aliases/office")).contains("it is used in firewall/");
    node.call(PUT, base + "/aliases/office", "cidr=10.0.0.9", "rename=home");
    node.call(DELETE, set + "/192.0.2.0/24");
    assertThat(node.column(set, "cidr")).containsExactly("home");
    assertThat(node.refusal(DELETE, set)).contains("not empty");
    node.call(DELETE, set, "force=1");
    node.call(DELETE, base + "/aliases/home");
    assertThat(node.refusal(GET, set)).startsWith("500 no such IPSet 'admins'");
    assertThat(node.refusal(GET, base + "/aliases/home")).startsWith("500 no such alias 'home'");
  }

  @Test
  void namesThatOtherFilesUseAreRenamedThereAndNotDeleted() throws IOException {
    node.write(CLUSTER_FILE, "[ALIASES]\ngw 10.0.0.9\n[IPSET all]\n[group web]\n");
    node.write(
        "firewall/200.fw", "[RULES]\nIN ACCEPT -source dc/gw -dest 10.0.0.200\n|GROUP web\n");
    node.write("nodes/node2/host.fw", "[RULES]\nIN DROP -source +all\n");
    assertThat(node.refusal(DELETE, CLUSTER + "/aliases/gw")).contains("firewall/200.fw, line 2");
    assertThat(node.refusal(DELETE, CLUSTER + "/groups/web")).contains("firewall/200.fw, line 3");
    assertThat(node.refusal(DELETE, CLUSTER + "/ipset/all", "force=1"))
        .contains("nodes/node2/host.fw, line 2");

    node.call(PUT, CLUSTER + "/aliases/gw", "cidr=10.0.0.9", "rename=router");
    node.call(POST, CLUSTER + "/groups", "group=shop", "rename=web");
    node.call(POST, CLUSTER + "/ipset", "name=some", "rename=all");
    assertThat(node.read(CLUSTER_FILE))
        .isEqualTo("[ALIASES]\nrouter 10.0.0.9\n[IPSET some]\n[group shop]\n");
    assertThat(node.read("firewall/200.fw")).contains("-source dc/router ", "|GROUP shop");
    assertThat(node.read("nodes/node2/host.fw")).contains("+some");
  }

  @Test
  void aChangeKeepsWhatItDoesNotName() throws IOException {
    node.write(
        CLUSTER_FILE,
        "[ALIASES]\ngw 10.0.0.9 # a\n[IPSET all] # b\n!10.0.0.1 # c\n10.0.0.2 # d\n[group web] # e\n");
    node.call(PUT, CLUSTER + "/aliases/gw", "cidr=10.0.0.9", "rename=router");
    node.call(POST, CLUSTER + "/ipset", "name=some", "rename=all");
    node.call(PUT, CLUSTER + "/ipset/some/10.0.0.1", "comment=new");
    node.call(PUT, CLUSTER + "/ipset/some/10.0.0.2", "nomatch=1");
    node.call(POST, CLUSTER + "/groups", "group=shop", "rename=web");
    assertThat(node.read(CLUSTER_FILE).lines())
        .contains(
            "router 10.0.0.9 # a",
            "[IPSET some] # b",
            "!10.0.0.1 # new",
            "!10.0.0.2 # d",
            "[group shop] # e");

    node.call(PUT, CLUSTER + "/aliases/router", "cidr=10.0.0.9", "comment=");
    node.call(PUT, CLUSTER + "/ipset/some/10.0.0.1", "comment=", "nomatch=0");
    assertThat(node.read(CLUSTER_FILE).lines()).contains("router 10.0.0.9", "10.0.0.1");
  }

  @ParameterizedTest
  @ValueSource(strings = {VM + "/rules", CLUSTER + "/groups/web"})
  void theLimitCountsEachInterfaceAndProtocol(String rules) throws IOException {
    String device = ": virtio,bridge=vmbr0,firewall=1\n";
    node.write("nodes/node1/qemu-server/100.conf", "net0" + device + "net1" + device);
    node.write(CLUSTER_FILE, "[group web]\n" + "IN DNS(DROP)\n".repeat(50));
    node.write("firewall/100.fw", "[RULES]\n" + "GROUP web\n".repeat(50));
    assertThat(node.refusal(POST, rules, "type=in", "action=DROP", "enable=1"))
        .contains("firewall/100.fw", "counted for each interface");
    node.call(DELETE, rules + "/0");
    node.call(POST, rules, "type=in", "action=DROP", "enable=1");
  }

  @Test
  void aGroupCannotGrowBeyondWhatAGuestMayHave() throws IOException {
    node.write(CLUSTER_FILE, "[group web]\n" + "IN DROP\n".repeat(100));
    node.write("firewall/200.fw", "[RULES]\n" + "GROUP web\n".repeat(100));
    assertThat(node.refusal(POST, CLUSTER + "/groups/web", "type=in", "action=DROP", "enable=1"))
        .contains("invalid: firewall/200.fw, line 101");
  }

  @Test
  void anInvalidFileIsListedAndRepairedStepByStep() throws IOException {
    node.write(
        "firewall/100.fw",
        "# ours\n"
            + "[OPTIONS]\n"
            + "future: 1\n"
            + "policy_in: NO\n"
            + "[RULES]\n"
            + "IN ACCEPT -sorce 10.0.0.9\n"
            + "nonsense\n"
            + "IN DROP -source gone\n");
    assertThat(node.column(VM + "/rules", "line")).containsExactly("6", "7", "8");
    assertThat(node.get(VM + "/rules/2").at("/errors/source").asString()).contains("gone");
    assertThat(node.refusal(PUT, VM + "/rules/0", "comment=would accept all")).contains("-sorce");

    node.call(PUT, VM + "/rules/0", "type=in", "action=ACCEPT", "source=10.0.0.9");
    node.call(PUT, VM + "/rules/1", "enable=0");
    node.call(PUT, VM + "/options", "policy_in=DROP");
    node.call(DELETE, VM + "/rules/2");
    assertThat(node.read("firewall/100.fw"))
        .isEqualTo(
            "# ours\n"
                + "[OPTIONS]\n"
                + "future: 1\n"
                + "policy_in: DROP\n"
                + "[RULES]\n"
                + "IN ACCEPT -source 10.0.0.9\n"
                + "|nonsense\n");
  }

  @Test
  void aGuestMustExistWithThatType() throws IOException {
    assertThat(node.refusal(PUT, "/nodes/node2/qemu/200/firewall/options", "enable=1"))
        .startsWith("500 VM 200 does not exist");
    assertThat(node.refusal(GET, "/nodes/node1/lxc/999/firewall/log"))
        .startsWith("500 CT 999 does not exist");
    assertThat(node.read("firewall/200.fw")).isEmpty();
  }

  @Test
  void aFullGuestFileCanOnlyShrink() throws IOException {
    node.write("firewall/100.fw", "# a comment\n".repeat(22_000) + "[RULES]\nIN DROP\n");
    node.caller = FirewallNode.TENANT;
    assertThat(node.refusal(POST, VM + "/ipset", "name=more")).contains("256 KiB");
    node.call(DELETE, VM + "/rules/0");
    assertThat(node.table.find(POST, VM + "/rules").method().growth())
        .isNotEqualTo(Method.Growth.NEVER);
  }

  @Test
  void theRulesOfAGuestThatIsGoneStayItsOwnWhenANameChanges() throws IOException {
    RulesOwner owner = new RulesOwner(directory.resolve("pve"), new VmId(100));
    node.call(POST, CLUSTER + "/aliases", "name=gw", "cidr=10.0.0.1");
    node.call(POST, VM + "/rules", "type=in", "action=DROP", "source=dc/gw");
    assertThat(owner.isFormerGuest()).isFalse();

    Files.delete(directory.resolve("pve/nodes/node1/qemu-server/100.conf"));
    node.call(PUT, CLUSTER + "/aliases/gw", "rename=router", "cidr=10.0.0.1");

    assertThat(node.read("firewall/100.fw")).contains("dc/router");
    assertThat(owner.isFormerGuest()).isTrue();
    node.write("firewall/100.fw", "# for the next guest\n");
    assertThat(owner.isFormerGuest()).isFalse();
  }
}
