package org.quorate.api.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.quorate.api.ApiException;
import org.quorate.api.MethodTable;
import org.quorate.api.TasksAtOnce;
import org.quorate.api.Verb;
import org.quorate.model.NodeName;
import org.quorate.model.UserId;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.IntRange;
import org.quorate.testing.property.Property;

/** Tests console permissions and the messages of the terminal protocol. */
class ConsolesTest {
  private static final String GUEST = "/nodes/alpha/qemu/100";
  private static final ConsoleTarget SCREEN = new ConsoleTarget.Screen(Path.of("/run/x"));
  private static final ConsoleTarget SERIAL = new ConsoleTarget.SerialPort(Path.of("/run/x"));

  private final AtomicLong now = new AtomicLong(Long.MAX_VALUE - 5);
  private final ConsoleTickets consoles = new ConsoleTickets(now::get);

  @Test
  void aTicketIsGoodForOneConsoleOfOneUserForAWhile() {
    ConsoleTicket console = consoles.issue(GUEST, UserId.ROOT, SCREEN);
    UserId other = UserId.parse("bob@pve");
    int port = console.port();
    assertThatThrownBy(() -> consoles.take(GUEST, other, port, console.ticket().reveal()))
        .isInstanceOf(ApiException.class);
    assertThatThrownBy(
            () -> consoles.take(GUEST + "1", UserId.ROOT, port, console.ticket().reveal()))
        .isInstanceOf(ApiException.class);
    assertThatThrownBy(() -> consoles.take(GUEST, UserId.ROOT, port, "PVEVNC:"))
        .isInstanceOf(ApiException.class);
    consoles.check(GUEST, UserId.ROOT, port, console.ticket().reveal());
    assertThat(consoles.take(GUEST, UserId.ROOT, port, console.ticket().reveal()))
        .isSameAs(console);
    assertThatThrownBy(() -> consoles.take(GUEST, UserId.ROOT, port, console.ticket().reveal()))
        .hasMessageContaining("request a new one");
    ConsoleTicket late = consoles.issue(GUEST, UserId.ROOT, SCREEN);
    now.addAndGet(ConsoleTickets.LIFE.toNanos() + 1);
    assertThatThrownBy(
            () -> consoles.check(GUEST, UserId.ROOT, late.port(), late.ticket().reveal()))
        .isInstanceOf(ApiException.class);
  }

  @Test
  void whoeverCarriesAConsoleAsksWhoseTheTicketIs() {
    UserId bob = UserId.parse("bob@pve");
    String ticket = consoles.issue(GUEST, bob, SCREEN).ticket().reveal();
    MethodTable table =
        new MethodTable(List.of(new TicketMethods(consoles, (user, path) -> Set.of("VM.Console"))));
    Map<String, String> question = new HashMap<>();
    question.put("authid", "bob@pve");
    question.put("vncticket", ticket);
    question.put("path", "/vms/100");
    question.put("privs", "VM.Console");
    assertThat(ask(table, question)).isEqualTo(200);
    question.put("privs", "VM.Console,VM.Audit");
    assertThat(ask(table, question)).isEqualTo(403);
    question.put("path", "/vms/101");
    assertThat(ask(table, question)).isEqualTo(401);
    question.putAll(Map.of("path", "/vms/100", "authid", "root@pam"));
    assertThat(ask(table, question)).isEqualTo(401);
  }

  private static int ask(MethodTable table, Map<String, String> question) {
    try {
      var unused =
          table.answer(
              Verb.POST,
              "/access/vncticket",
              question,
              new TasksAtOnce(new NodeName("node1"), List.of()));
      return 200;
    } catch (ApiException refused) {
      return refused.status();
    }
  }

  @Test
  void aHundredWaitAtMost() {
    for (int i = 0; i < 100; i++) {
      assertThat(consoles.issue(GUEST, UserId.ROOT, SCREEN).port()).isEqualTo(5900 + i);
    }
    assertThatThrownBy(() -> consoles.issue(GUEST, UserId.ROOT, SCREEN))
        .hasMessageContaining("too many");
  }

  @Test
  void aShellWhoseClientNeverCameGivesItsTerminalBack() throws IOException {
    List<String> nothing = List.of("true");
    ConsoleTicket console =
        consoles.issue("/nodes/alpha", UserId.ROOT, new ConsoleTarget.Shell(nothing));
    long before = terminals();
    ShellTerminal shell = new ShellTerminal(console, nothing);
    assertThat(terminals()).isEqualTo(before + 1);
    shell.close();
    shell.close();
    assertThat(terminals()).isEqualTo(before);
  }

  /** Counts the pseudo-terminal masters that this process has open. */
  private static long terminals() throws IOException {
    long count = 0;
    try (DirectoryStream<Path> open = Files.newDirectoryStream(Path.of("/proc/self/fd"))) {
      for (Path descriptor : open) {
        if (Files.exists(descriptor, LinkOption.NOFOLLOW_LINKS)
            && Files.readSymbolicLink(descriptor).toString().endsWith("/ptmx")) {
          count++;
        }
      }
    }
    return count;
  }

  @Property(tries = 200)
  void messagesComeInAnyPieces(@ForAll @IntRange(min = 1, max = 40) int size) {
    ConsoleTicket console = new ConsoleTickets(now::get).issue(GUEST, UserId.ROOT, SERIAL);
    TerminalStream terminal = new TerminalStream(console);
    byte[] all =
        ("root@pam:" + console.ticket().reveal() + "\n0:3:a:b1:80:24:20:2:é2")
            .getBytes(StandardCharsets.UTF_8);
    ByteArrayOutputStream input = new ByteArrayOutputStream();
    for (int at = 0; at < all.length; at += size) {
      input.writeBytes(terminal.take(Arrays.copyOfRange(all, at, Math.min(all.length, at + size))));
    }
    assertThat(input.toString(StandardCharsets.UTF_8)).isEqualTo("a:bé");
    assertThatThrownBy(() -> terminal.take("0:99999999:".getBytes(StandardCharsets.UTF_8)))
        .isInstanceOf(ApiException.class);
  }
}
