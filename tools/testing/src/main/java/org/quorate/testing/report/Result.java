package org.quorate.testing.report;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.InputSource;
import org.xml.sax.SAXException;
import org.xml.sax.helpers.DefaultHandler;

/**
 * One test in a JUnit XML report, as Surefire, JUnit's console, Node.js and our scripts write it.
 */
record Result(String group, String name, double seconds, Outcome outcome, String reason) {
  /** The start of the reason that {@code SharedData} gives. */
  static final String ACCEPTED_SKIP = "../shared is absent";

  private static final Pattern OWN_FRAME =
      Pattern.compile("\\tat org\\.quorate\\.[^(]*\\(([^)]*)\\)");

  enum Outcome {
    PASSED,
    FAILED,
    SKIPPED
  }

  /** The tests of a report. A report that cannot be read is one failed test. */
  static List<Result> readAll(Path report) {
    NodeList cases;
    try {
      var parser = DocumentBuilderFactory.newInstance().newDocumentBuilder();
      parser.setErrorHandler(new DefaultHandler());
      // Surefire copies these two from a test's output, although XML forbids them.
      String text =
          new String(Files.readAllBytes(report), UTF_8).replaceAll("[\\x{FFFE}\\x{FFFF}]", "?");
      cases =
          parser.parse(new InputSource(new StringReader(text))).getElementsByTagName("testcase");
    } catch (IOException | SAXException | ParserConfigurationException unreadable) {
      return List.of(failure(report.toString(), "unreadable report: " + unreadable.getMessage()));
    }
    List<Result> results = new ArrayList<>();
    for (int i = 0; i < cases.getLength(); i++) {
      Element test = (Element) cases.item(i);
      if (!(test.getElementsByTagName("skipped").item(0) instanceof Element skip
          && skip.getTextContent().contains(Counts.ELSEWHERE))) {
        results.add(of(test));
      }
    }
    return results;
  }

  static Result failure(String name, String reason) {
    return new Result("check", name, 0, Outcome.FAILED, reason);
  }

  private static Result of(Element test) {
    for (String tag : List.of("failure", "error", "flakyFailure", "flakyError", "skipped")) {
      if (test.getElementsByTagName(tag).item(0) instanceof Element detail) {
        String text = (detail.getAttribute("message") + "\n" + detail.getTextContent()).strip();
        String reason = reason(detail);
        if (!tag.equals("skipped")) {
          return of(test, Outcome.FAILED, reason);
        }
        return text.contains(ACCEPTED_SKIP)
            ? of(test, Outcome.SKIPPED, reason)
            : of(test, Outcome.FAILED, "skipped, which counts as a failure: " + reason);
      }
    }
    return of(test, Outcome.PASSED, "");
  }

  /** The message in one line. An unexpected exception also says where our code met it. */
  private static String reason(Element detail) {
    String message = detail.getAttribute("message");
    String text = message.isBlank() ? detail.getTextContent().split("\\R\\tat ", 2)[0] : message;
    Matcher frame = OWN_FRAME.matcher(detail.getTextContent());
    if (detail.getTagName().equals("error") && frame.find()) {
      text += " (" + frame.group(1) + ")";
    }
    return text.isBlank() ? "no reason given" : text.strip().replaceAll("\\s+", " ");
  }

  private static Result of(Element test, Outcome outcome, String reason) {
    String time = test.getAttribute("time").replace(",", "");
    return new Result(
        test.getAttribute("classname"),
        test.getAttribute("name"),
        time.isEmpty() ? 0 : Double.parseDouble(time),
        outcome,
        reason);
  }
}
