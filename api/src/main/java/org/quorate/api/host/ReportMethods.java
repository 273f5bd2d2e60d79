package org.quorate.api.host;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Verb;
import org.quorate.model.config.FileText;
import org.quorate.model.io.ReadLimit;

/** {@code /nodes/{node}/report}: what whoever is asked for help wants to know of a node. */
public final class ReportMethods implements MethodSet {
  /** A host that hangs should still be able to tell so. */
  private static final List<String> LIMITED = List.of("timeout", "10");

  private static final int FILE_MAX = 64 * 1024;

  /** Of the host; none of them has a password in it. */
  private static final List<String> FILES =
      List.of(
          "/etc/os-release",
          "/proc/cmdline",
          "/etc/hosts",
          "/etc/network/interfaces",
          "/etc/pve/corosync.conf",
          "/etc/pve/datacenter.cfg",
          "/etc/pve/storage.cfg",
          "/etc/pve/ha/resources.cfg",
          "/etc/pve/ha/rules.cfg",
          "/etc/pve/ha/manager_status");

  private static final List<List<String>> COMMANDS =
      List.of(
          List.of("date", "--rfc-3339=seconds"),
          List.of("uptime"),
          List.of("lscpu"),
          List.of("free", "--mebi"),
          List.of("systemctl", "--no-pager", "--failed"),
          List.of("corosync-quorumtool", "-s"),
          List.of("corosync-cfgtool", "-s"),
          List.of("ip", "-brief", "address"),
          List.of("ip", "route"),
          List.of("lsblk", "--ascii", "-o", "NAME,SIZE,TYPE,FSTYPE,MOUNTPOINT,MODEL"),
          List.of("df", "-hT", "--local"),
          List.of("lspci", "-nnk"),
          List.of("journalctl", "--boot", "--priority=err", "--lines=100", "--no-pager"));

  private final Path root;
  private final HostCommands host;

  /**
   * @param root the host's {@code /}
   */
  public ReportMethods(Path root, HostCommands host) {
    this.root = root;
    this.host = host;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.GET,
            "/nodes/{node}/report",
            "All about a node, as text for whoever is asked for help.",
            Parameters.none(),
            Permission.on("/nodes/{node}", "Sys.Audit"),
            call -> report()));
  }

  private Object report() throws InterruptedException {
    StringBuilder text = new StringBuilder("quorate " + ProductVersion.VERSION + "\n");
    for (String file : FILES) {
      section(text, "cat " + file, read(file));
    }
    for (List<String> command : COMMANDS) {
      section(text, String.join(" ", command), run(command));
    }
    return text.toString();
  }

  private static void section(StringBuilder text, String title, String content) {
    text.append("\n# ").append(title).append("\n\n").append(content.stripTrailing()).append('\n');
  }

  private String read(String file) {
    try {
      String text =
          FileText.of(ReadLimit.DEFAULT.readBytes(root.resolve(file.substring(1)))).text();
      return text.substring(0, Math.min(text.length(), FILE_MAX))
          .lines()
          .map(
              line -> line.replaceAll("(?i)^(\\s*\\S*(password|secret|token)\\S*[:\\s]).*", "$1 …"))
          .collect(Collectors.joining("\n"));
    } catch (IOException unreadable) {
      return "(" + unreadable + ")";
    }
  }

  private String run(List<String> command) throws InterruptedException {
    try {
      return host.run(java.util.stream.Stream.concat(LIMITED.stream(), command.stream()).toList());
    } catch (IOException failed) {
      return "(" + failed.getMessage() + ")";
    }
  }
}
