package org.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.api.Method;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Target;
import org.quorate.api.Type;
import org.quorate.api.Verb;

/** Tests how {@code pvesm} prints responses and streams disks. */
class PvesmTest {
  private static final String CONTENT = "/nodes/{node}/storage/{storage}/content";
  private static final List<Method> TABLE =
      List.of(
          method(Verb.GET, "/nodes/{node}/storage"),
          method(Verb.GET, CONTENT),
          new Method(
              Verb.POST,
              "/nodes/{node}/vzdump",
              "Saves.",
              Parameters.builder()
                  .optional("vmid", Type.LIST, "Whom")
                  .optional("storage", Type.STRING, "Where")
                  .optional("exclude-path", Type.repeatableText(100), "Without")
                  .build(),
              Permission.rootOnly(),
              Target.ANY_NODE,
              call -> null),
          method(Verb.POST, CONTENT, "vmid", "filename", "size"));

  @TempDir private Path dir;

  private static Method method(Verb verb, String path, String... parameters) {
    Parameters.Builder all = Parameters.builder();
    for (String name : parameters) {
      all.required(name, Type.STRING, "What");
    }
    return new Method(
        verb, path, "Does it.", all.build(), Permission.rootOnly(), Target.ANY_NODE, call -> null);
  }

  @Test
  void statusHasTheColumnsThatScriptsCut() {
    Terminal terminal =
        new Terminal(
            TABLE,
            (verb, path, parameters) ->
                List.of(
                    Map.of("storage", "off", "type", "nfs", "enabled", 0),
                    Map.of(
                        "storage", "local", "type", "dir", "enabled", 1, "active", 1, "total",
                        4096L, "used", 1024L, "avail", 3072L)));
    assertThat(terminal.run("pvesm", "status")).isZero();
    assertThat(terminal.shown().lines().map(line -> line.strip().split("\\s+")))
        .satisfiesExactly(
            head -> assertThat(head).startsWith("Name", "Type", "Status", "Total"),
            row ->
                assertThat(row).containsExactly("local", "dir", "active", "4", "1", "3", "25.00%"),
            row ->
                assertThat(row)
                    .containsExactly("off", "nfs", "disabled", "N/A", "N/A", "N/A", "N/A"));
  }

  @Test
  void anEmptyNameAsksForTheNextOne() {
    Terminal terminal = new Terminal(TABLE, (verb, path, parameters) -> "local:100/vm-100-disk-0");
    assertThat(terminal.run("pvesm", "alloc", "local", "100", "", "4G")).isZero();
    assertThat(terminal.called)
        .containsExactly("POST /nodes/node1/storage/local/content {filename=, size=4G, vmid=100}");
    assertThat(terminal.shown()).isEqualTo("successfully created 'local:100/vm-100-disk-0'\n");
    assertThat(terminal.run("pvesm", "path", "nothing")).isEqualTo(255);
  }

  private static Terminal withTwoGuests() {
    var guests =
        List.of(Map.of("vmid", 100, "node", "node1"), Map.of("vmid", 101, "node", "node1"));
    return new Terminal(TABLE, (_, path, _) -> path.equals("/cluster/resources") ? guests : null);
  }

  @Test
  void guestsAreSavedByTheirNumbersOrAll() {
    Terminal terminal = withTwoGuests();
    int done = terminal.run("vzdump", "100", "101", "--storage", "local");
    assertThat(done).as(terminal.complained()).isZero();
    assertThat(terminal.run("vzdump", "--storage", "local", "100"))
        .as(terminal.complained())
        .isZero();
    assertThat(terminal.run("vzdump", "--storage", "local")).isZero();
    assertThat(terminal.called)
        .containsExactly(
            "GET /cluster/resources {type=vm}",
            "POST /nodes/node1/vzdump {storage=local, vmid=100,101}",
            "GET /cluster/resources {type=vm}",
            "POST /nodes/node1/vzdump {storage=local, vmid=100}",
            "POST /nodes/node1/vzdump {storage=local}");
  }

  @Test
  void theBackupOfOneGuestOfAnotherNodeFails() {
    Terminal terminal =
        new Terminal(TABLE, (_, _, _) -> List.of(Map.of("vmid", 100, "node", "node2")));
    assertThat(terminal.run("vzdump", "100")).isEqualTo(255);
    assertThat(terminal.complained()).contains("is on node 'node2'");
  }

  @Test
  void anExcludedPathCanBeRepeated() {
    Terminal terminal = withTwoGuests();
    assertThat(terminal.run("vzdump", "--exclude-path", "/a,b", "--exclude-path", "*.log", "100"))
        .as(terminal.complained())
        .isZero();
    assertThat(terminal.called)
        .endsWith("POST /nodes/node1/vzdump {exclude-path=/a,b\0*.log, vmid=100}");
  }

  @Test
  void aDiskGoesThroughAFileAndComesBack() throws IOException {
    Path disk = dir.resolve("disk");
    Path copy = Files.createFile(dir.resolve("copy"));
    byte[] bytes = new byte[(2 << 20) + 1536];
    bytes[3] = 1;
    bytes[bytes.length - 2] = 2;
    Files.write(disk, bytes);
    String export = dir.resolve("export").toString();
    Terminal from = terminal(disk);
    assertThat(from.run("pvesm", "export", "local:100/vm-100-disk-0.raw", "raw+size", export))
        .isZero();
    Terminal to = terminal(copy);
    assertThat(to.run("pvesm", "import", "local:101/vm-101-disk-0.raw", "raw+size", export))
        .isZero();
    assertThat(copy).hasBinaryContent(bytes);
    for (Terminal terminal : List.of(from, to)) {
      assertThat(terminal.called)
          .filteredOn(call -> call.contains("/activation"))
          .map(call -> call.contains("active=1"))
          .containsExactly(true, false);
    }
    Files.write(Path.of(export), java.util.Arrays.copyOf(Files.readAllBytes(Path.of(export)), 99));
    assertThat(to.run("pvesm", "import", "local:101/vm-101-disk-0.raw", "raw+size", export))
        .isEqualTo(255);
    assertThat(to.complained()).contains("the input ended after 91 of 2098688 bytes");
    assertThat(to.called).last().asString().startsWith("DELETE");
  }

  @Test
  void whatLayOnANewVolumeIsGoneAfterAnImport() throws IOException {
    byte[] empty = new byte[3 << 20];
    byte[] old = new byte[empty.length];
    java.util.Arrays.fill(old, (byte) 'x');
    Path disk = Files.write(dir.resolve("disk"), empty);
    Path volume = Files.write(dir.resolve("volume"), old);
    String export = dir.resolve("export").toString();
    assertThat(
            terminal(disk)
                .run("pvesm", "export", "local:100/vm-100-disk-0.raw", "raw+size", export))
        .isZero();
    assertThat(
            terminal(volume)
                .run("pvesm", "import", "local:101/vm-101-disk-0.raw", "raw+size", export))
        .isZero();
    assertThat(volume).hasBinaryContent(empty);
  }

  @Test
  void aDiskWithABackingFileIsNeitherExportedNorImported() throws IOException {
    ByteBuffer header = ByteBuffer.allocate(512).putInt(0x514649fb).putInt(3).putLong(256);
    Path disk = Files.write(dir.resolve("disk.qcow2"), header.array());
    Path export = dir.resolve("export");
    String volume = "local:100/vm-100-disk-0.qcow2";
    Terminal from = terminal(disk);
    assertThat(from.run("pvesm", "export", volume, "qcow2+size", export.toString())).isEqualTo(255);
    assertThat(from.complained()).contains("its backing file");
    assertThat(export).doesNotExist();

    Files.write(
        export,
        ByteBuffer.allocate(520).putLong(Long.reverseBytes(512)).put(header.array()).array());
    Terminal to = terminal(disk);
    assertThat(to.run("pvesm", "import", volume, "qcow2+size", export.toString())).isEqualTo(255);
    assertThat(to.complained()).contains("its backing file");
    assertThat(to.called).isEmpty();
  }

  private static Terminal terminal(Path disk) {
    return new Terminal(TABLE, (verb, path, parameters) -> answer(verb, disk));
  }

  private static @Nullable Object answer(Verb verb, Path disk) {
    return switch (verb) {
      case GET ->
          Map.of(
              "format",
              disk.toString().endsWith("qcow2") ? "qcow2" : "raw",
              "path",
              disk.toString());
      case POST -> "local:101/vm-101-disk-0.raw";
      case PUT, DELETE -> null;
    };
  }
}
