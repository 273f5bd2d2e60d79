package org.quorate.api.reserve;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.api.Caller;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.MethodTable;
import org.quorate.api.Permission;
import org.quorate.api.Verb;
import org.quorate.api.daemon.ApiDaemon;
import org.quorate.api.daemon.ApiSettings;
import org.quorate.linux.kernel.FileSystemSpace;
import org.quorate.model.NodeName;
import org.quorate.model.UserId;
import org.quorate.tree.Tree;

/** Only root@pam adds guest configurations to the last quarter of /etc/pve. */
class TreeReserveTest {
  private static final FileSystemSpace ROOMY = used(95, 196_000);
  private static final FileSystemSpace FULL_OF_BYTES = used(97, 1000);
  private static final FileSystemSpace FULL_OF_FILES = used(10, 197_000);

  @TempDir private static Path directory;

  /** The daemon's paths and parameters, with handlers that do nothing. */
  private static List<Method> methods;

  private static FileSystemSpace used(long mib, long files) {
    return new FileSystemSpace(
        128L << 20, (128 - mib) << 20, (128 - mib) << 20, 262_144, 262_144 - files);
  }

  @BeforeAll
  static void readMethods() throws IOException {
    ApiSettings settings =
        new ApiSettings(
            new NodeName("node1"),
            "127.0.0.1",
            0,
            directory,
            directory.resolve("clusterfs.sock"),
            directory.resolve("api.sock"),
            directory.resolve("run"),
            directory.resolve("tasks"),
            directory.resolve("state"),
            directory.resolve("pam.d"),
            "quorate");
    try (ApiDaemon daemon = new ApiDaemon(settings)) {
      methods =
          daemon.methods().stream()
              .filter(one -> one.verb() != Verb.GET)
              .map(one ->
                  new Method(
                          one.verb(),
                          one.path(),
                          one.description(),
                          one.parameters(),
                          Permission.anyUser(),
                          call -> "done")
                      .growing(one.growth()))
              .toList();
    }
  }

  private static Object call(
      FileSystemSpace space, String user, Verb verb, String path, String form) {
    Map<String, String> parameters =
        Arrays.stream(form.split("&"))
            .filter(pair -> !pair.isEmpty())
            .map(pair -> pair.split("=", 2))
            .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    try (Tree tree = new Tree(directory, Tree.LIMIT)) {
      MethodSet all = () -> methods;
      MethodTable table =
          new MethodTable(
              List.of(all),
              who -> Optional.of((on, privilege) -> true),
              new ReserveQuotas(tree, () -> space));
      return table.answer(
          table.find(verb, "/nodes/node1/qemu" + path),
          new Caller(UserId.parse(user), "127.0.0.1", null, null, false),
          parameters,
          (type, id, who, body) -> {
            throw new AssertionError("no task");
          });
    }
  }

  @ParameterizedTest
  @CsvSource({
    "POST, '', vmid=100",
    "POST, '', vmid=100&archive=local:backup/a.tar",
    "POST, /100/clone, newid=101",
    "POST, /100/config, description=a",
    "PUT, /100/config, description=a&delete=name",
    "POST, /100/snapshot, snapname=s1",
    "PUT, /100/snapshot/s1/config, description=a",
    "POST, /100/snapshot/s1/rollback, ''"
  })
  void growthIsRefusedInTheReserve(Verb verb, String path, String form) {
    assertThat(call(ROOMY, "anna@pve", verb, path, form)).isEqualTo("done");
    assertThatThrownBy(() -> call(FULL_OF_BYTES, "anna@pve", verb, path, form))
        .hasMessageContaining("97 of its 128 MiB");
    assertThatThrownBy(() -> call(FULL_OF_FILES, "root@pam!ci", verb, path, form))
        .hasMessageContaining("197000 of its 262144 files");
    assertThat(call(FULL_OF_BYTES, "root@pam", verb, path, form)).isEqualTo("done");
  }

  @ParameterizedTest
  @CsvSource({
    "DELETE, /100, ''",
    "DELETE, /100/snapshot/s1, ''",
    "PUT, /100/config, delete=description",
    "POST, /100/config, revert=memory",
    "PUT, /100/unlink, idlist=scsi0",
    "POST, /100/status/start, ''"
  })
  void deletingAndRunningStayPossible(Verb verb, String path, String form) {
    assertThat(call(FULL_OF_BYTES, "anna@pve", verb, path, form)).isEqualTo("done");
  }

  @Test
  void bothGuestTypesMarkTheSameMethods() {
    Map<String, Method.Growth> vms = growing("/nodes/{node}/qemu");
    assertThat(vms.remove("POST /{vmid}/config")).as("only VMs have it").isNotNull();
    assertThat(growing("/nodes/{node}/lxc")).isNotEmpty().isEqualTo(vms);
  }

  private static Map<String, Method.Growth> growing(String prefix) {
    return methods.stream()
        .filter(one -> one.path().startsWith(prefix) && one.growth() != Method.Growth.NEVER)
        .collect(
            Collectors.toMap(
                one -> one.verb() + " " + one.path().substring(prefix.length()), Method::growth));
  }

  @Test
  void theSpaceIsWhatStatReports() throws IOException {
    // Its totals do not change while other tests write.
    Path shm = Path.of("/dev/shm");
    Process stat = new ProcessBuilder("stat", "-f", "-c", "%b %S %c", shm.toString()).start();
    String[] words =
        new String(stat.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
            .strip()
            .split(" ", -1);

    FileSystemSpace space = FileSystemSpace.of(shm);

    assertThat(space.bytes()).isEqualTo(Long.parseLong(words[0]) * Long.parseLong(words[1]));
    assertThat(space.files()).isEqualTo(Long.parseLong(words[2]));
    assertThat(space.freeBytes()).isBetween(1L, space.bytes());
    assertThat(space.freeFiles()).isBetween(1L, space.files() - 1);
    assertThatThrownBy(() -> FileSystemSpace.of(directory.resolve("absent")))
        .isInstanceOf(IOException.class);
  }
}
