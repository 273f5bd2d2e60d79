package org.quorate.api.overview;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.api.Caller;
import org.quorate.api.ChangeAttributor;
import org.quorate.api.ChangeReview;
import org.quorate.api.ChangeScope;
import org.quorate.api.Dispatcher;
import org.quorate.api.Method;
import org.quorate.api.MethodTable;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Quotas;
import org.quorate.api.Request;
import org.quorate.api.Verb;
import org.quorate.api.WarningHeader;
import org.quorate.cluster.status.GuestConfigs;
import org.quorate.health.settings.SettingsAudit;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.UserId;
import org.quorate.model.VmId;
import org.quorate.model.json.StoredJson;
import org.quorate.tree.Tree;
import org.quorate.tree.reference.RequiredObject;
import org.quorate.tree.remote.ReplicaIndex;

class SettingWarningsTest {
  @TempDir private Path etcPve;

  @Test
  void aCallerLearnsOnlyOfWhatItMaySee() throws IOException {
    Path guests = Files.createDirectories(etcPve.resolve("nodes/n1/qemu-server"));
    Files.writeString(guests.resolve("100.conf"), "scsi0: old:a\nscsi1: hidden:a\n");
    Files.writeString(guests.resolve("200.conf"), "scsi0: old:b\n");
    Files.writeString(
        etcPve.resolve("jobs.cfg"), "vzdump: j\n\tschedule daily\n\tall 1\n\tstorage old\n");
    Path storages = Files.writeString(etcPve.resolve("storage.cfg"), "dir: old\n\ndir: hidden\n");
    Method removal =
        new Method(
                Verb.POST,
                "/restore",
                "Remove both.",
                Parameters.none(),
                Permission.on("/storage", "Datastore.Allocate"),
                _ -> Files.deleteIfExists(storages))
            .changing(ChangeScope.CLUSTER);
    Set<String> own = Set.of("/storage", "/storage/old", "/vms/100");
    List<String> warnings = new ArrayList<>();
    try (Tree tree = new Tree(etcPve, Tree.LIMIT)) {
      MethodTable table =
          new MethodTable(
              List.of(() -> List.of(removal)),
              _ -> Optional.of((path, _) -> own.contains(path)),
              Quotas.NONE,
              new SettingWarnings(new SettingsAudit(tree, new GuestConfigs(etcPve), Set.of())));
      Caller anna = new Caller(UserId.parse("anna@pve"), "127.0.0.1", null, null, false);
      new Dispatcher(
              new NodeName("n1"),
              table,
              (_, _, _, _) -> {
                throw new AssertionError("a task was started");
              },
              (_, _) -> null,
              ChangeAttributor.NOBODY)
          .answer(
              new Request(
                  Verb.POST,
                  "/restore",
                  Map.of(),
                  anna,
                  null,
                  warning -> warnings.add(warning.text())));
    }
    assertThat(warnings)
        .containsExactly(
            "storage 'old' does not exist, but is referenced by VM 100 (scsi0). Create it, or remove the reference");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
"""
/storage/{storage} | /storage/nas | storage 'nas' | VM 300
/storage/{storage} | /storage/old | storage 'old' | VM 300
/nodes/{node}/network/{iface} | /nodes/n1/network/vmbr1 | bridge 'vmbr1' | by VM 100.*VM 300
/nodes/{node}/storage/{storage}/content/{volume} | /nodes/n1/storage/old/content/snippets%2Fa | snippet 'old:snippets/a' | by VM 100.*VM 300
""")
  void aRemovalNamesTheReplicasThatNeedTheObject(
      String template, String path, String object, String users) throws IOException {
    String config = "net0: virtio,bridge=vmbr1\ncicustom: user=old:snippets/a\n";
    for (String guest : List.of("n1/qemu-server/100.conf", "n2/qemu-server/200.conf")) {
      Files.createDirectories(etcPve.resolve("nodes/" + guest).getParent());
      Files.writeString(etcPve.resolve("nodes/" + guest), config);
    }
    Files.writeString(
        Files.createDirectories(etcPve.resolve(ReplicaIndex.DIRECTORY)).resolve("300"),
        """
        {"format":1,"identity":"0123456789abcdef","remote":"main","type":"VM","sourceId":700,
         "vmid":300,"name":"web","node":"n1","history":"nas","bytes":0,"activated":false,
         "points":[{"id":"00000000000000aa","taken":1,"last":false,"bytes":0}],"needs":%s}
        """
            .formatted(
                StoredJson.text(RequiredObject.inGuest(GuestType.VM, new VmId(300), config))));
    String old = "dir: old\n\tpath /old\n\n";
    String nas = "dir: nas\n\tpath /nas\n\n";
    Path storages = Files.writeString(etcPve.resolve("storage.cfg"), old + nas);
    Method removal =
        new Method(
                Verb.DELETE,
                template,
                "Remove it.",
                Parameters.none(),
                Permission.rootOnly(),
                _ ->
                    Files.writeString(
                        storages,
                        (path.endsWith("/old") ? "" : old) + (path.endsWith("/nas") ? "" : nas)))
            .changing(ChangeScope.CLUSTER);
    List<String> warnings = new ArrayList<>();
    try (Tree tree = new Tree(etcPve, Tree.LIMIT)) {
      ChangeReview review =
          new SettingWarnings(new SettingsAudit(tree, new GuestConfigs(etcPve), Set.of()))
              .and(new RemovalWarnings(tree));
      new Dispatcher(
              new NodeName("n1"),
              new MethodTable(
                  List.of(() -> List.of(removal)), _ -> Optional.empty(), Quotas.NONE, review),
              (_, _, _, _) -> {
                throw new AssertionError("a task was started");
              },
              (_, _) -> null,
              ChangeAttributor.NOBODY)
          .answer(
              new Request(
                  Verb.DELETE,
                  path,
                  Map.of(),
                  Caller.LOCAL_ROOT,
                  null,
                  warning -> warnings.add(warning.text())));
    }
    assertThat(warnings).singleElement().asString().startsWith(object).containsPattern(users);
    if (!object.startsWith("storage")) {
      assertThat(warnings.getFirst()).as("a guest of another node").doesNotContain("VM 200");
    }
  }

  @Test
  void theHeaderStaysWithinTheLimitOfAProxy() {
    String warning = "b\u00fcro, 100 % + more";
    String header = WarningHeader.encode(Collections.nCopies(500, warning));
    assertThat(header).hasSizeLessThan(3200);
    assertThat(WarningHeader.decode(header))
        .startsWith(warning)
        .last()
        .asString()
        .startsWith("more settings");
  }

  @Test
  void theHeadersKeepTheCodesWhileTheyFit() {
    Message warning = Message.of("a.warning", "'{name}' is missing", "Zürich");
    Map<String, String> headers = WarningHeader.of(List.of(warning));
    assertThat(WarningHeader.read(name -> Optional.ofNullable(headers.get(name))))
        .containsExactly(warning);
    assertThat(WarningHeader.of(Collections.nCopies(50, warning)))
        .containsOnlyKeys(WarningHeader.NAME);
  }
}
