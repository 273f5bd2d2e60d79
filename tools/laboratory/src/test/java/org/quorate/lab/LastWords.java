package org.quorate.lab;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.quorate.lab.cluster.NodeLogs;
import org.quorate.lab.cluster.NodeShell;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPaths;

/**
 * The last log lines of a lab's nodes before a test failed, and what their daemons were doing.
 * Nodes that the failure names come last, where a reader of the output starts.
 */
final class LastWords {
  private static final Path REPORTS =
      Path.of(System.getenv().getOrDefault("QUORATE_TEST_REPORTS", "target/lab-reports"));
  private static final List<String> DAEMONS =
      List.of("quorate-ha", "quorate-api", "quorate-clusterfs");
  private static final Duration LIMIT = Duration.ofSeconds(10);
  private static final int LINES = 4;
  private static final int WIDTH = 160;

  private final NodeLogs logs;
  private final NodeShell shell;

  LastWords(LabPaths paths, NodeShell shell) {
    this.logs = new NodeLogs(paths);
    this.shell = shell;
  }

  void write(String test, Throwable failure, List<LabNode> nodes) throws IOException {
    List<String> lines = new ArrayList<>(List.of("what the nodes said last before " + test));
    String message = String.valueOf(failure.getMessage());
    for (LabNode node :
        nodes.stream()
            .sorted(Comparator.comparing(node -> message.contains(node.name())))
            .toList()) {
      lines.add("== " + node.name() + (shell.on(node) ? "" : ", which is off"));
      for (Path log : logs.of(node)) {
        lines.add("- " + log.getFileName());
        List<String> said = new String(Files.readAllBytes(log), UTF_8).lines().toList();
        lines.addAll(said.subList(Math.max(0, said.size() - LINES), said.size()));
      }
      for (String daemon : shell.on(node) ? DAEMONS : List.<String>of()) {
        lines.add("- threads of " + daemon);
        lines.addAll(threads(node, daemon));
      }
    }
    Files.createDirectories(REPORTS);
    Files.write(
        REPORTS.resolve("last-words-" + test + ".txt"),
        lines.stream().map(line -> line.substring(0, Math.min(WIDTH, line.length()))).toList());
    logs.copyTo(REPORTS.resolve("logs-" + test), nodes);
  }

  /** Each thread that runs our code: its name, where it is, and from where we called that. */
  private List<String> threads(LabNode node, String daemon) {
    String dump =
        "jcmd=$(readlink -f /opt/quorate/jdk)/bin/jcmd; $jcmd $(cat /run/lab/$0.pid)"
            + " Thread.dump_to_file -overwrite /tmp/$0 >&2; cat /tmp/$0";
    String text = shell.command(node, "sh", "-c", dump, daemon).within(LIMIT).run().out();
    return Arrays.stream(text.split("\n\n"))
        .map(LastWords::thread)
        .filter(line -> !line.isEmpty())
        .toList();
  }

  private static String thread(String dumped) {
    List<String> frames =
        dumped.lines().map(String::strip).filter(line -> line.startsWith("at ")).toList();
    String head = dumped.lines().findFirst().orElse("").replaceAll(" 2\\d{3}-.*", " ");
    return frames.stream()
        .filter(frame -> frame.contains("org.quorate."))
        .findFirst()
        .map(ours -> head + place(frames.getFirst()) + " < " + place(ours))
        .orElse("");
  }

  /** {@code File.java:12} of a frame. */
  private static String place(String frame) {
    return frame.replaceAll(".*\\((.*)\\).*", "$1");
  }
}
