package org.quorate.firewall.edit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.quorate.firewall.config.Alias;
import org.quorate.firewall.config.AliasEdits;
import org.quorate.firewall.config.FirewallFile;
import org.quorate.firewall.config.FirewallPath;
import org.quorate.firewall.config.IpSetEdits;
import org.quorate.firewall.config.NameKind;
import org.quorate.firewall.config.References;
import org.quorate.firewall.config.RuleEdits;
import org.quorate.firewall.rules.GuestInterface;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.json.StoredJson;
import org.quorate.tree.Tree;
import org.quorate.tree.reference.NamedObject;
import org.quorate.tree.reference.RequiredObject;
import org.quorate.tree.remote.ReplicaIndex;

/** A rename may be interrupted after any of its writes. */
class DefinitionTest {
  private static final String CLUSTER =
      "[OPTIONS]\n"
          + "enable: 1\n"
          + "[ALIASES]\n"
          + "old 10.0.0.9\n"
          + "[IPSET old]\n"
          + "10.0.0.0/8\n"
          + "!old\n"
          + "[group old]\n"
          + "IN DROP -source +old\n";
  private static final String GUEST =
      "[OPTIONS]\nenable: 1\n[RULES]\nIN ACCEPT -source old -dest +dc/old\nGROUP old\n";
  private static final String REPLICA =
      """
      {"format":1,"identity":"0123456789abcdef","remote":"main","type":"VM","sourceId":700,
       "vmid":300,"name":"web","node":"n1","history":"nas","bytes":0,"activated":false,
       "points":[{"id":"00000000000000aa","taken":1,"last":false,"bytes":0}],"needs":%s}
      """;
  private static final List<VmId> GUESTS = List.of(new VmId(100), new VmId(101));

  @TempDir private Path directory;

  @ParameterizedTest
  @EnumSource(NameKind.class)
  void theRulesStayTheSameAndARepetitionCompletesIt(NameKind kind) throws IOException {
    try (Tree tree = new Tree(directory, Tree.LIMIT)) {
      FirewallStore store = new FirewallStore(tree, (_, edit) -> edit.call(), _ -> 1);
      FirewallStore.Plan rename =
          file ->
              new Definition(kind, "old").rename(store, file, "new", old -> redefined(kind, old));
      tree.directories("firewall");
      for (int done = 0; done < 4; done++) {
        tree.write(FirewallPath.CLUSTER.path(), CLUSTER);
        for (VmId guest : GUESTS) {
          tree.write(FirewallPath.guest(guest).path(), GUEST);
        }
        List<Object> before = conditions(store);
        List<FirewallFile> writes = rename.writes(store.read(FirewallPath.CLUSTER));
        assertThat(writes).hasSize(4);
        for (FirewallFile file : writes.subList(0, done)) {
          tree.write(file.path().path(), file.text());
        }
        assertThat(conditions(store)).isEqualTo(before);

        store.change(
            new EditRequest(FirewallPath.CLUSTER, Optional.empty(), ChangeGuard.NONE, _ -> {}),
            rename);
        assertThat(conditions(store)).isEqualTo(before);
        assertThat(store.read(FirewallPath.CLUSTER).text()).isEqualTo(writes.getLast().text());
      }
    }
  }

  /** Its rules are the other cluster's, so a rename cannot change them. */
  @ParameterizedTest
  @EnumSource(NameKind.class)
  void aNameThatAReplicaNeedsIsNeitherDeletedNorRenamed(NameKind kind) throws IOException {
    try (Tree tree = new Tree(directory, Tree.LIMIT)) {
      FirewallStore store = new FirewallStore(tree, (_, edit) -> edit.call(), _ -> 1);
      List<Message> warnings = new ArrayList<>();
      EditRequest request =
          new EditRequest(FirewallPath.CLUSTER, Optional.empty(), ChangeGuard.NONE, warnings::add);
      String cluster = "[ALIASES]\nOld 10.0.0.9\n[IPSET Old]\n[group Old]\n";
      tree.directories("firewall");
      tree.directories(ReplicaIndex.DIRECTORY);
      tree.write(FirewallPath.CLUSTER.path(), cluster);
      Runnable delete =
          () -> {
            switch (kind) {
              case ALIAS -> new AliasEditor(store).delete(request, "old");
              case IPSET -> new IpSetEditor(store).delete(request, "old", true);
              case GROUP -> new SecurityGroupEditor(store).delete(request, "old");
            }
          };
      Runnable rename =
          () ->
              store.change(
                  request,
                  file ->
                      new Definition(kind, "old")
                          .rename(store, file, "new", old -> redefined(kind, old)));

      for (Runnable change : List.of(delete, rename)) {
        writeReplica(tree, true);
        assertThatThrownBy(change::run)
            .isInstanceOf(Refused.class)
            .hasMessageContaining("the replica of VM 300 from remote 'main'");
        assertThat(store.read(FirewallPath.CLUSTER).text()).isEqualTo(cluster);

        writeReplica(tree, false);
        change.run();
        assertThat(warnings.removeLast().text()).contains("older recovery points", "VM 300");

        tree.write(FirewallPath.CLUSTER.path(), cluster);
        tree.write(ReplicaIndex.path(new VmId(300)), REPLICA.formatted("null"));
        change.run();
        assertThat(warnings.removeLast().text()).contains("unknown", "VM 300");
        tree.write(FirewallPath.CLUSTER.path(), cluster);
      }
      assertThat(warnings).isEmpty();
    }
  }

  private static void writeReplica(Tree tree, boolean current) throws IOException {
    List<RequiredObject> needs =
        References.clusterNames(FirewallFile.parse(FirewallPath.guest(GUESTS.getFirst()), GUEST))
            .stream()
            .map(name -> RequiredObject.of(name, "firewall", current))
            .toList();
    tree.write(ReplicaIndex.path(new VmId(300)), REPLICA.formatted(StoredJson.text(needs)));
  }

  @Test
  void aGuestsOwnNamesAreNotTheClusters() {
    String rules =
        """
        [ALIASES]
        own 10.0.0.1
        both 10.0.0.2
        [IPSET mine]
        Member
        10.0.0.0/8
        [RULES]
        IN ACCEPT -source own -dest dc/both
        |IN DROP -source +mine -dest +Theirs
        IN ACCEPT -source guest/gone -dest 10.0.0.3
        GROUP web
        """;
    assertThat(
            References.clusterNames(FirewallFile.parse(FirewallPath.guest(new VmId(100)), rules)))
        .map(NamedObject::toString)
        .containsExactly(
            "alias 'member'", "alias 'both'", "IP set 'theirs'", "security group 'web'");
  }

  private static FirewallFile redefined(NameKind kind, FirewallFile file) {
    return switch (kind) {
      case ALIAS -> AliasEdits.replace(file, "old", new Alias("new", "10.0.0.9", ""));
      case IPSET -> IpSetEdits.change(file, "old", "new", "");
      case GROUP -> RuleEdits.changeGroup(file, "old", "new", "");
    };
  }

  private static List<Object> conditions(FirewallStore store) throws IOException {
    List<Object> all = new ArrayList<>();
    List<GuestInterface> devices =
        List.of(new GuestInterface(0, "tap", "bc:24:11:00:00:01", List.of()));
    for (VmId guest : GUESTS) {
      store
          .resolver()
          .guest(guest, store.read(FirewallPath.guest(guest)), devices)
          .filter()
          .orElseThrow()
          .rules()
          .forEach(rule -> all.add(List.of(rule.action(), rule.source(), rule.destination())));
    }
    return all;
  }
}
