package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.lab.plan.LabNode;
import org.quorate.testing.Checkout;

/** The command lines of a manual page, each with its node's prompt: {@code node1# pvecm status}. */
final class TypedLines {
  private static final Pattern TYPED =
      Pattern.compile("(?m)^(?:## | {4}((?:node|far)[1-9])# )(.+)$");

  private static final double NS_PER_S = 1e9;

  private TypedLines() {}

  /**
   * Runs the lines in order.
   *
   * @param page in docs/start
   * @param atLeast the minimum number of lines; fewer mean that the page's format has changed
   * @param printed receives the output of each line
   */
  static void type(TestLab lab, String page, int atLeast, Consumer<String> printed)
      throws IOException {
    run(
        lab,
        page,
        Files.readString(Checkout.ROOT.resolve("docs/start/" + page)),
        atLeast,
        UnaryOperator.identity(),
        printed);
  }

  /** Runs the lines under one heading of a page in docs/guide. */
  static void typeSection(TestLab lab, String page, String heading, Consumer<String> printed)
      throws IOException {
    typeSection(lab, "guide/" + page, heading, UnaryOperator.identity(), printed);
  }

  /**
   * Runs the lines under one heading.
   *
   * @param page below docs
   * @param completed fills in a line's placeholders, as its reader would
   */
  static void typeSection(
      TestLab lab,
      String page,
      String heading,
      UnaryOperator<String> completed,
      Consumer<String> printed)
      throws IOException {
    for (String section :
        Files.readString(Checkout.ROOT.resolve("docs/" + page)).split("(?m)^(?=## )", -1)) {
      if (section.startsWith("## " + heading + "\n")) {
        run(lab, page, section, 1, completed, printed);
        return;
      }
    }
    throw new AssertionError(page + " has no section '" + heading + "'");
  }

  private static void run(
      TestLab lab,
      String page,
      String text,
      int atLeast,
      UnaryOperator<String> completed,
      Consumer<String> printed) {
    Map<String, Long> sections = new LinkedHashMap<>();
    String section = "";
    int typed = 0;
    for (Matcher next = TYPED.matcher(text); next.find(); ) {
      String line = next.group(2);
      if (next.start(1) < 0) {
        section = line;
        continue;
      }
      LabNode node = lab.node(next.group(1));
      long began = System.nanoTime();
      lab.progress.step(
          node.name() + "# " + line,
          () -> printed.accept(lab.run(node, "bash", "-c", completed.apply(line))));
      sections.merge(section, System.nanoTime() - began, Long::sum);
      typed++;
    }
    assertThat(typed).isGreaterThanOrEqualTo(atLeast);
    sections.forEach((name, tookNs) ->
        lab.progress.say("%s, %s: %.1f s".formatted(page, name, tookNs / NS_PER_S)));
  }
}
