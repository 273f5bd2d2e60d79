package org.quorate.testing.runner;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The digest of what a unit reads. A file is an input of every unit unless a rule here says
 * otherwise; docs/internals/testing.md lists the rules.
 */
final class Inputs {
  private static final int DIGITS = 12;

  /** Read only by the units that check the checkout itself. */
  private static final Pattern NO_PRODUCT =
      Pattern.compile(
          "docs/.*|[^/]*\\.md|\\.(ci|github)/.*|check|bench|tools/(testing/check|manual)/.*"
              + "|bin/(in-bare-debian|run-check-tool|count-tests|build-manual)");

  /** Read only by the tests of the directory in the first group that matches. */
  private static final Pattern OF_MODULE =
      Pattern.compile(
          "(tools/benchmarks)/.*|(tools/testing)/src/main/java/org/quorate/testing/(?:runner|report)/.*"
              + "|(modules/web)/test/.*|(?!.*/own-host/)(.*)/src/test/.*");

  /** Unit tests with these names read any file. */
  private static final Set<String> READ_THE_CHECKOUT = Set.of("Checkout", "Documents");

  private static final Set<Kind> READ_PAGES = Set.of(Kind.COMPUTE, Kind.HOST);

  /** A command, or a row of the table of releases. */
  private static final Pattern SCRIPTED =
      Pattern.compile("    .*|\\| [0-9.]+ \\| `\\p{XDigit}+` \\|");

  private static final Pattern VERSION = Pattern.compile("(?m)^  <version>([0-9.]+)");

  private final WorkTree tree;
  private final TestSources sources;
  private final Map<String, String> ofFile = new HashMap<>();
  private final Map<String, String> ofModule = new HashMap<>();
  private final Map<Unit, String> ofUnit = new HashMap<>();
  private final String ofProduct;
  private final String ofEverything;

  /** This version's row of that table, which is added last. No lab upgrades from it. */
  private final String ownRelease;

  Inputs(WorkTree tree) {
    this.tree = tree;
    List<String> files = tree.files().stream().filter(file -> !file.equals(Verdicts.FILE)).toList();
    this.sources = new TestSources(tree, files);
    List<String> product = new ArrayList<>();
    Map<String, List<String>> modules = new HashMap<>();
    for (String file : files) {
      if (!TestSources.isInputOnlyIfNamed(file) && !NO_PRODUCT.matcher(file).matches()) {
        moduleOf(file)
            .map(module -> modules.computeIfAbsent(module, _ -> new ArrayList<>()))
            .orElse(product)
            .add(file);
      }
    }
    modules.forEach((module, own) -> ofModule.put(module, ofFiles(own)));
    this.ofProduct = ofFiles(product);
    this.ofEverything = ofFiles(files);
    Matcher version = VERSION.matcher(files.contains("pom.xml") ? tree.text("pom.xml") : "");
    this.ownRelease = "| " + (version.find() ? version.group(1) : "") + " |";
  }

  TestSources sources() {
    return sources;
  }

  String of(Unit unit) {
    return ofUnit.computeIfAbsent(unit, _ -> digest(listing(unit)).substring(0, DIGITS));
  }

  private String listing(Unit unit) {
    SortedSet<String> reached = sources.reachedBy(unit);
    if (readsEverything(unit, reached)) {
      return ofEverything;
    }
    StringBuilder listing = new StringBuilder(unit.step().definition()).append(ofProduct);
    Set<String> modules = new TreeSet<>();
    for (String file : reached) {
      if (TestSources.isPage(file)) {
        listing.append(READ_PAGES.contains(unit.suite().kind()) ? ofFile(file) : commandsOf(file));
      } else {
        listing.append(NO_PRODUCT.matcher(file).matches() ? "" : ofFile(file));
        moduleOf(file).ifPresent(modules::add);
        if (!file.endsWith(".java")) {
          modules.addAll(modulesNamedBy(tree.text(file)));
        }
      }
    }
    modules.addAll(modulesNamedBy(unit.step().definition()));
    modules.forEach(module -> listing.append(ofModule.getOrDefault(module, "")));
    return listing.toString();
  }

  private boolean readsEverything(Unit unit, Set<String> reached) {
    return unit.step().definition().lines().anyMatch("inputs: everything"::equals)
        || unit.suite().kind() == Kind.COMPUTE
            && !unit.isScript()
            && (unit.module().equals("dist") || reached.stream().anyMatch(this::readsTheCheckout));
  }

  private boolean readsTheCheckout(String file) {
    return file.endsWith(".java")
        && READ_THE_CHECKOUT.stream().anyMatch(sources.wordsOf(file)::contains);
  }

  /** A lab may type the commands below a page's headings, and reads none of its text. */
  private String commandsOf(String page) {
    StringBuilder commands = new StringBuilder();
    String heading = "";
    for (String line : tree.text(page).lines().toList()) {
      Matcher scripted = SCRIPTED.matcher(line);
      if (line.startsWith("## ")) {
        heading = line;
      } else if (scripted.lookingAt() && !line.startsWith(ownRelease)) {
        commands.append(heading).append(scripted.group()).append('\n');
      }
    }
    return commands.toString();
  }

  private List<String> modulesNamedBy(String script) {
    return ofModule.keySet().stream()
        .filter(
            module -> script.contains(module.equals("modules/web") ? module : module + "/src/test"))
        .toList();
  }

  private static Optional<String> moduleOf(String file) {
    Matcher match = OF_MODULE.matcher(file);
    if (match.matches()) {
      for (int group = 1; group <= match.groupCount(); group++) {
        if (match.group(group) != null) {
          return Optional.of(match.group(group));
        }
      }
    }
    return Optional.empty();
  }

  private String ofFiles(List<String> files) {
    return digest(files.stream().map(this::ofFile).collect(Collectors.joining()));
  }

  private String ofFile(String file) {
    return ofFile.computeIfAbsent(
        file, _ -> digest(file + "\0" + tree.isProgram(file) + tree.text(file)));
  }

  private static String digest(String text) {
    try {
      return HexFormat.of()
          .formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)));
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException(impossible);
    }
  }
}
