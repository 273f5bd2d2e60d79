package org.quorate.firewall.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.quorate.model.VmId;

/** An invalid or half-written file never opens or closes anything. */
class LastValidRulesTest extends ClusterFixture {
  @Test
  void theyFollowTheGuestToANodeThatNeverSawThem() throws Exception {
    enable();
    write(GUEST, INVALID);
    assertThat(one.sync().problems())
        .extracting(problem -> problem.kind() + " " + problem.subject() + ":" + problem.line())
        .containsExactly("INVALID firewall/100.fw:4");
    one.powerOff();
    assertThat(one.start().open(100)).containsExactly(22);
    one.powerOff();
    moveToSecondNode();
    two.start().firewall.admit(VM, port(100, 0));
    assertThat(two.open(100)).containsExactly(22);
    assertThat(two.firewall.notice(VM)).get().asString().contains("last valid", "line 4");
  }

  @Test
  void anotherNodeSavesThemWhileTheOwnerIsDown() throws Exception {
    write(CLUSTER, ON);
    write(GUEST, accepting(22));
    write(HOST, accepting(23));
    two.start().pass(Saver.DELAY);
    write(GUEST, INVALID);
    write(HOST, INVALID);
    assertThat(one.start().open(100)).containsExactly(22);
    assertThat(one.openOnHost()).containsExactly(23);
  }

  @Test
  void otherFilesAndTheClustersTrafficKeepFollowing() throws Exception {
    enable();
    write(CLUSTER, accepting(1));
    write(CLUSTER, INVALID.replace(ON, OFF));
    one.peer = "10.0.0.7";
    write(GUEST, accepting(80));
    assertThat(one.openOnHost()).containsExactly(1);
    assertThat(one.open(100)).containsExactly(80);
    assertThat(one.kernel.rules.required()).isEqualTo(one.required(one.name));
  }

  @Test
  void aRemovedGroupLastsAsLongAsAGuestNeedsIt() throws Exception {
    enable();
    write(CLUSTER, ON + "[group web]\nIN ACCEPT -p tcp -dport 80\n");
    write(GUEST, ON + "[RULES]\nGROUP web\n");
    write(CLUSTER, ON + "[group web]\nIN ACCEPT -p tcp -dport 443\n");
    write(CLUSTER, accepting(1));
    write(CLUSTER, accepting(2));
    one.pass(Saver.DELAY);
    assertThat(tree.list("firewall/last-valid/cluster")).hasSize(2);
    one.powerOff();
    moveToSecondNode();
    assertThat(two.start().open(100)).containsExactly(443);
    assertThat(two.openOnHost()).containsExactly(2);
    write(GUEST, accepting(22));
    two.pass(Saver.DELAY);
    assertThat(tree.list("firewall/last-valid/cluster")).hasSize(1);
  }

  @Test
  void withoutAValidVersionAStartIsRefused() throws Exception {
    write(CLUSTER, INVALID);
    write(GUEST, accepting(22));
    one.start();
    assertThatThrownBy(() -> one.firewall.admit(VM, port(100, 0)))
        .hasMessageContaining("cluster.fw, line 4");
    one.firewall.admit(new VmId(101), port(101, 0));
    write(GUEST, INVALID);
    write(HOST, INVALID);
    write(CLUSTER, ON);
    assertThat(one.firewall.obstacle(VM)).get().asString().contains("100.fw, line 4");
    assertThat(one.kernel.loads).isEmpty();
  }

  @Test
  void whatRunsStaysAsItIsIfTheCopiesAreDamaged() throws Exception {
    write(HOST, accepting(1));
    enable();
    one.close();
    write(GUEST, INVALID);
    write(HOST, INVALID);
    write(LastValidCopies.path(VM), "{}");
    write(LastValidCopies.path(one.name), "[");
    assertThat(one.start().open(100)).containsExactly(22);
    assertThat(one.openOnHost()).containsExactly(1);
    assertThat(one.firewall.obstacle(VM)).isPresent();
  }

  @Test
  void aNewGuestDoesNotInheritThem() throws Exception {
    write(CONFIG, NET + "smbios1: uuid=11111111-1111-1111-1111-111111111111\n");
    enable();
    one.close();
    write(CONFIG, NET + "smbios1: uuid=22222222-1111-1111-1111-111111111111\n");
    write(GUEST, INVALID);
    assertThat(one.start().ports()).isEmpty();
    assertThatThrownBy(() -> one.firewall.admit(VM, port(100, 0))).hasMessageContaining("no valid");
    remove(CONFIG);
    one.pass(Saver.DELAY);
    one.pass(Saver.DELAY);
    assertThat(tree.exists(LastValidCopies.path(VM))).isFalse();
  }

  @Test
  void anEditorsIntermediateStatesLoadNothing() throws Exception {
    write(HOST, accepting(1));
    enable();
    for (String file : List.of(CLUSTER, HOST, GUEST)) {
      String text = tree.read(file).orElseThrow();
      remove(file);
      one.pass(FirewallFiles.SETTLING.minusSeconds(1));
      write(file, "");
      assertThat(one.pass(Duration.ofHours(1)).problems())
          .singleElement()
          .asString()
          .contains("is empty");
      if (!file.equals(HOST)) {
        write(file, "[OPTIONS]\n");
      }
      write(file, text);
    }
    assertThat(one.kernel.loads).hasSize(1);
  }

  @Test
  void aRemovedFileTakesEffectAndIsNotRevived() throws Exception {
    enable();
    remove(GUEST);
    one.pass(FirewallFiles.SETTLING);
    assertThat(one.ports()).isEmpty();
    write(GUEST, INVALID);
    assertThat(one.ports()).isEmpty();
    remove(CLUSTER);
    one.pass(FirewallFiles.SETTLING);
    write(CLUSTER, INVALID);
    assertThat(one.kernel.rules.filtersNothing()).isTrue();
  }

  @Test
  void aTypoDoesNotSwitchOnAFirewallThatWasAlwaysOff() throws Exception {
    write(CLUSTER, OFF);
    write(GUEST, accepting(22));
    one.start();
    for (String typo : List.of("[OPTIONS\nenable: 0\n", "[OPTIONS]\nenable: 0x\n")) {
      write(CLUSTER, typo);
      one.start().firewall.admit(VM, port(100, 0));
      assertThat(one.firewall.obstacle(VM)).isEmpty();
      assertThat(one.sync().problems())
          .extracting(FirewallProblem::kind)
          .containsOnly(FirewallProblem.Kind.INVALID);
    }
    write(CLUSTER, INVALID);
    assertThat(one.firewall.obstacle(VM)).as("with 'enable: 1'").isPresent();
  }

  @Test
  void aRunningGuestKeepsThemWithANewMacAddress() throws Exception {
    enable();
    one.plug("tap100i0");
    write(GUEST, "");
    write(CONFIG, NET.replace(MAC, "02:00:00:00:00:02"));
    assertThat(one.open(100)).containsExactly(22);
    one.powerOff();
    moveToSecondNode();
    assertThat(two.start().open(100)).containsExactly(22);
  }

  @Test
  void anEmptiedFileDoesNotOpenAStoppedGuestWithANewMacAddress() throws Exception {
    enable();
    write(GUEST, "");
    write(CONFIG, NET.replace(MAC, "02:00:00:00:00:02"));
    assertThatThrownBy(() -> one.firewall.admit(VM, port(100, 0))).hasMessageContaining("is empty");
    remove(GUEST);
    one.firewall.admit(VM, port(100, 0));
  }

  @Test
  void anIgnoredSwitchIsReported() throws Exception {
    enable();
    write(CLUSTER, INVALID.replace(ON, OFF));
    assertThat(one.sync().problems())
        .anyMatch(problem -> problem.text().text().contains("'enable: 0' has no effect"));
  }
}
