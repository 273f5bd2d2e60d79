package org.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.api.Method;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Target;
import org.quorate.api.Type;
import org.quorate.api.Verb;

/** Tests how {@code qm} prints responses. */
class QmTest {
  private static final String GUEST = "/nodes/{node}/qemu/{vmid}";
  private static final List<Method> TABLE =
      List.of(
          method(Verb.GET, GUEST + "/quorate/command", Parameters.none()),
          method(
              Verb.POST,
              GUEST + "/agent",
              Parameters.builder().required("command", Type.STRING, "What").build()),
          method(
              Verb.POST,
              GUEST + "/monitor",
              Parameters.builder().required("command", Type.STRING, "The line").build()),
          method(Verb.GET, GUEST + "/snapshot", Parameters.none()),
          method(Verb.POST, GUEST + "/snapshot/{snapname}/rollback", Parameters.none()),
          method(
              Verb.POST,
              GUEST + "/move_disk",
              Parameters.builder()
                  .required("disk", Type.STRING, "Which")
                  .required("storage", Type.STRING, "Where to")
                  .optional("delete", Type.BOOLEAN, "Free the old one")
                  .build()),
          method(
              Verb.PUT,
              GUEST + "/resize",
              Parameters.builder()
                  .required("disk", Type.STRING, "Which")
                  .required("size", Type.STRING, "How large")
                  .build()));

  private static Method method(Verb verb, String path, Parameters parameters) {
    return new Method(
        verb, path, "Does it.", parameters, Permission.rootOnly(), Target.ANY_NODE, call -> null);
  }

  @Test
  void aCommandLineIsShownAsAShellTakesIt() {
    Map<String, List<String>> words =
        Map.of(
            "words", List.of("/usr/bin/qemu", "-name", "it's; web", "-m", "size=1k"),
            "missing", List.of("bridge 'vmbr9' does not exist on this node"));
    Terminal plain = new Terminal(TABLE, (verb, path, parameters) -> words);
    assertThat(plain.run("qm", "showcmd", "100")).isZero();
    assertThat(plain.complained())
        .isEqualTo("missing: bridge 'vmbr9' does not exist on this node\n");
    assertThat(plain.shown()).isEqualTo("/usr/bin/qemu -name 'it'\\''s; web' -m size=1k\n");
    Terminal pretty = new Terminal(TABLE, (verb, path, parameters) -> words);
    assertThat(pretty.run("qm", "showcmd", "100", "--pretty")).isZero();
    assertThat(pretty.shown())
        .isEqualTo("/usr/bin/qemu \\\n  -name 'it'\\''s; web' \\\n  -m size=1k\n");
  }

  @Test
  void theMonitorCarriesOutOneLineOrAllThatAreTyped() {
    Terminal one = new Terminal(TABLE, (verb, path, parameters) -> "VM status: running\r\n");
    assertThat(one.run("qm", "monitor", "100", "info status")).isZero();
    assertThat(one.shown()).isEqualTo("VM status: running\n");
    Terminal lines = new Terminal(TABLE, (verb, path, parameters) -> parameters + "\r\n");
    lines.typed = "info block\n\n quit\ninfo network\n";
    assertThat(lines.run("qm", "monitor", "100")).isZero();
    assertThat(lines.shown()).endsWith("qm> {command=info block}\nqm> qm> \n");
    assertThat(lines.called).hasSize(2);
  }

  @Test
  void aProgramInTheGuestGetsItsWordsAsTheyAreAndIsWaitedFor() {
    Deque<Object> answers =
        new ArrayDeque<>(
            List.of(
                Map.of("pid", 7),
                Map.of("exited", 0),
                Map.of("exited", 1, "exitcode", 0, "out-data", "a b\n")));
    Terminal terminal = new Terminal(TABLE, (verb, path, parameters) -> answers.remove());
    assertThat(terminal.run("qm", "guest", "exec", "100", "--", "echo", "-n", "a b")).isZero();
    assertThat(terminal.called.getFirst())
        .isEqualTo("POST /nodes/node1/qemu/100/agent/exec {command=echo\0-n\0a b\0}");
    assertThat(terminal.shown()).contains("\"out-data\" : \"a b\\n\"");
    assertThat(answers).isEmpty();
  }

  @Test
  void aTerminalTalksWithTheSerialPortUntilItIsLeft(@TempDir Path dir) throws Exception {
    Path socket = dir.resolve("100.serial0");
    try (ServerSocketChannel guest = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      guest.bind(UnixDomainSocketAddress.of(socket));
      Terminal terminal =
          new Terminal(TABLE, (verb, path, parameters) -> Map.of("serial0", socket.toString()));
      terminal.typed = "uname\r\u000fnot for the guest";
      assertThat(terminal.run("qm", "terminal", "100")).isZero();
      assertThat(terminal.complained()).contains("interface serial0 (Ctrl+O exits)");
      ByteBuffer heard = ByteBuffer.allocate(100);
      try (SocketChannel caller = guest.accept()) {
        while (caller.read(heard) >= 0) {
          // Until the caller has disconnected.
        }
      }
      assertThat(new String(heard.array(), 0, heard.position(), StandardCharsets.UTF_8))
          .isEqualTo("uname\r");
      assertThat(terminal.run("qm", "terminal", "100", "--iface", "serial3")).isNotZero();
      assertThat(terminal.complained()).contains("qm set 100 --serial3 socket");
    }
  }

  @Test
  void disksGrowByBothSpellings() {
    for (String typed : List.of("qm disk resize 100 scsi0 +10G", "qm resize 100 scsi0 +10G")) {
      Terminal terminal = new Terminal(TABLE, (verb, path, parameters) -> null);
      assertThat(terminal.run(typed.split(" "))).isZero();
      assertThat(terminal.called)
          .containsExactly("PUT /nodes/node1/qemu/100/resize {disk=scsi0, size=+10G}");
    }
  }

  @Test
  void disksMoveByEverySpelling() {
    for (String name : List.of("disk move", "move-disk", "move_disk")) {
      Terminal terminal = new Terminal(TABLE, (verb, path, parameters) -> null);
      assertThat(terminal.run(("qm " + name + " 100 scsi0 pool --delete 1").split(" "))).isZero();
      assertThat(terminal.called)
          .containsExactly(
              "POST /nodes/node1/qemu/100/move_disk {delete=1, disk=scsi0, storage=pool}");
    }
  }

  @Test
  void snapshotsAreShownAsATree() {
    Terminal terminal =
        new Terminal(
            TABLE,
            (verb, path, parameters) ->
                List.of(
                    Map.of("name", "late", "parent", "early", "snaptime", 1, "description", "x\n"),
                    Map.of("name", "early", "description", ""),
                    Map.of("name", "current", "parent", "late", "description", "You are here!")));
    assertThat(terminal.run("qm", "listsnapshot", "100")).isZero();
    assertThat(terminal.shown().lines())
        .satisfiesExactly(
            line -> assertThat(line).startsWith("`-> early").endsWith("no-description"),
            line -> assertThat(line).matches(" `-> late +19[67][0-9].* x"),
            line -> assertThat(line).startsWith("  `-> current").endsWith("You are here!"));
    assertThat(terminal.run("qm", "rollback", "100", "early")).isZero();
    assertThat(terminal.called)
        .last()
        .isEqualTo("POST /nodes/node1/qemu/100/snapshot/early/rollback {}");
  }

  @Test
  void waitingEndsWithTheGuestOrTheTime() {
    Terminal running = new Terminal(TABLE, (verb, path, parameters) -> Map.of("status", "running"));
    assertThat(running.run("qm", "wait", "100", "--timeout", "1")).isEqualTo(255);
    assertThat(running.complained()).contains("VM 100 is still running");
    Terminal stopped = new Terminal(TABLE, (verb, path, parameters) -> Map.of("status", "stopped"));
    assertThat(stopped.run("qm", "wait", "100")).isZero();
  }
}
