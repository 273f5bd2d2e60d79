package org.quorate.api.readback;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.api.ApiException;
import org.quorate.api.Caller;
import org.quorate.api.MethodTable;
import org.quorate.api.TasksAtOnce;
import org.quorate.api.Verb;
import org.quorate.model.NodeName;
import org.quorate.model.UserId;

/** Empty values where they need care: secrets, volumes, privileges and actions. */
class EmptyValueTest {
  private static final String VM = "/nodes/node1/qemu/101/config";

  @TempDir private Path directory;
  private ConfiguredNode node;

  @BeforeEach
  void start() throws IOException {
    node = new ConfiguredNode(directory);
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private String secrets() throws IOException {
    StringBuilder all = new StringBuilder();
    try (var files = Files.walk(node.pve.resolve("priv"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        all.append(Files.readString(file));
      }
    }
    return all.toString();
  }

  private void isCleared(String path, String field) throws IOException {
    node.call(Verb.PUT, path, Map.of(field, "s3cret"));
    assertThat(secrets()).as(path).contains("s3cret");
    node.call(Verb.PUT, path, Map.of(field, ""));
    assertThat(secrets()).as(path).doesNotContain("s3cret");
  }

  @Test
  void anOptionalSecretIsCleared() throws IOException {
    isCleared("/access/domains/known", "password");
    node.call(Verb.PUT, "/storage/share", Map.of("username", "anna"));
    isCleared("/storage/share", "password");
    String influx = "/cluster/metrics/server/influx";
    node.call(Verb.POST, influx, Map.of("type", "influxdb", "server", "127.0.0.1", "port", "8086"));
    isCleared(influx, "token");
    String smtp = "/cluster/notifications/endpoints/smtp";
    node.call(
        Verb.POST,
        smtp,
        Map.of(
            "name",
            "relay",
            "server",
            "127.0.0.1",
            "from-address",
            "q@example.org",
            "mailto",
            "a@example.org",
            "username",
            "u"));
    isCleared(smtp + "/relay", "password");
    String sso = "/access/domains/sso";
    node.call(
        Verb.POST,
        "/access/domains",
        Map.of(
            "realm",
            "sso",
            "type",
            "openid",
            "issuer-url",
            "https://127.0.0.1",
            "client-id",
            "a",
            "client-key",
            "s3cret"));
    assertThat(node.pve.resolve("domains.cfg")).content().contains("s3cret");
    node.call(Verb.PUT, sso, Map.of("client-key", ""));
    assertThat(node.pve.resolve("domains.cfg")).content().doesNotContain("s3cret");
  }

  @Test
  void aSecretThatTheObjectNeedsIsKept() throws IOException {
    String gotify = "/cluster/notifications/endpoints/gotify";
    node.call(
        Verb.POST, gotify, Map.of("name", "push", "server", "http://127.0.0.1", "token", "first"));
    String fence = "/cluster/ha/quorate/fence";
    node.call(
        Verb.POST,
        fence,
        Map.of("device", "bmc", "agent", "fence_ipmilan", "nodes", "node1", "password", "second"));
    node.call(Verb.PUT, "/storage/cephfiles", Map.of("keyring", "third"));

    assertThatThrownBy(() -> node.call(Verb.PUT, gotify + "/push", Map.of("token", "")))
        .isInstanceOf(ApiException.class);
    assertThatThrownBy(() -> node.call(Verb.PUT, fence + "/bmc", Map.of("password", "")))
        .isInstanceOf(ApiException.class);
    node.call(Verb.PUT, "/storage/cephfiles", Map.of("keyring", ""));

    assertThat(secrets()).contains("first", "second", "third");
  }

  @Test
  void anEmptyValueDetachesADiskAndNeverDestroysOne() throws IOException {
    Path disk = node.write("store/images/101/vm-101-disk-0.raw", "data");
    node.write(
        "pve/nodes/node1/qemu-server/101.conf",
        "ide2: none,media=cdrom\nscsi0: local:101/vm-101-disk-0.raw,size=1M\n");

    node.call(Verb.POST, VM, Map.of("scsi0", "", "cdrom", ""));
    assertThat(node.get(VM).propertyNames()).containsExactlyInAnyOrder("unused0", "digest");

    assertThatThrownBy(() -> node.call(Verb.PUT, VM, Map.of("unused0", "")))
        .isInstanceOfSatisfying(
            ApiException.class,
            error -> assertThat(error.errors().get("unused0")).contains("delete=unused0"));
    assertThatThrownBy(
            () -> node.call(Verb.PUT, "/nodes/node1/lxc/200/config", Map.of("rootfs", "")))
        .hasMessageContaining("needs its root file system");
    assertThat(disk).hasContent("data");
  }

  @Test
  void forceDestroysOnlyTheDisksThatDeleteNames() throws IOException {
    Path first = node.write("store/images/101/vm-101-disk-0.raw", "data");
    Path second = node.write("store/images/101/vm-101-disk-1.raw", "data");
    node.write(
        "pve/nodes/node1/qemu-server/101.conf",
        "ide2: local:101/vm-101-disk-1.raw,size=1M\nscsi0: local:101/vm-101-disk-0.raw,size=1M\n");

    Map.of("scsi0", "delete=scsi0", "cdrom", "delete=ide2")
        .forEach((key, remedy) ->
            assertThatThrownBy(() -> node.call(Verb.PUT, VM, Map.of(key, "", "force", "1")))
                .isInstanceOfSatisfying(
                    ApiException.class,
                    error -> assertThat(error.errors().get(key)).contains(remedy)));
    assertThat(first).hasContent("data");

    node.call(Verb.PUT, VM, Map.of("scsi0", "", "tags", "", "delete", "scsi0", "force", "1"));
    assertThat(first).doesNotExist();
    assertThat(second).hasContent("data");
  }

  @Test
  void anEmptyValueAddsToTheListOfDeletions() {
    node.call(Verb.PUT, VM, Map.of("tags", "a", "name", "web", "cores", "2"));
    node.call(Verb.PUT, VM, Map.of("tags", " ", "name", "", "delete", "cores\0name"));
    assertThat(node.get(VM).propertyNames()).containsExactlyInAnyOrder("memory", "digest");
  }

  @Test
  void clearingNeedsThePrivilegeOfDeleting() {
    node.call(Verb.PUT, VM, Map.of("tags", "a", "args", "-no-reboot"));
    MethodTable table =
        new MethodTable(
            List.of(() -> List.of(node.table.find(Verb.PUT, VM).method())),
            user -> Optional.of((path, privilege) -> privilege.equals("VM.Config.Options")));
    Caller anna = new Caller(UserId.parse("anna@pve"), "127.0.0.1", null, null, false);
    var tasks = new TasksAtOnce(new NodeName("node1"), new ArrayList<>());

    for (String field : List.of("memory", "args")) {
      assertThatThrownBy(
              () -> table.answer(table.find(Verb.PUT, VM), anna, Map.of(field, ""), tasks))
          .isInstanceOfSatisfying(
              ApiException.class, error -> assertThat(error.status()).isEqualTo(403));
    }
    table.answer(table.find(Verb.PUT, VM), anna, Map.of("tags", ""), tasks);

    assertThat(node.get(VM).propertyNames()).containsExactlyInAnyOrder("args", "memory", "digest");
  }

  @Test
  void anActionDoesNotTakeAnEmptyValueForAnOmittedOne() {
    assertThatThrownBy(() ->
            node.call(
                Verb.POST, "/nodes/node1/qemu/101/clone", Map.of("newid", "102", "target", "")))
        .isInstanceOfSatisfying(
            ApiException.class, error -> assertThat(error.errors()).containsKey("target"));
  }
}
