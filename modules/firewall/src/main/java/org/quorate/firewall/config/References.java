package org.quorate.firewall.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.quorate.firewall.rules.Origin;
import org.quorate.tree.reference.NamedObject;

/**
 * The uses of an alias, set or group, also in disabled rules. It does not matter whether the
 * definition has been renamed yet.
 *
 * @param definedIn for {@code GUEST}, pass only that guest's file to the methods
 */
public record References(NameKind kind, FileKind definedIn, String name) {
  /** A word of a line, at that offset. */
  private record Use(Line line, int offset, String word) {}

  /** The definitions of {@code cluster.fw} that a guest's file refers to, each once. */
  public static List<NamedObject> clusterNames(FirewallFile guest) {
    Set<NamedObject> names = new LinkedHashSet<>();
    for (NameKind kind : NameKind.values()) {
      for (Use use : uses(guest, kind, _ -> true)) {
        String name = ScopedName.parse(use.word()).map(ScopedName::name).orElse(use.word());
        References references = new References(kind, FileKind.CLUSTER, name);
        if (references.matches(use.word(), !references.guestDefines(guest, name))) {
          names.add(kind.named(name));
        }
      }
    }
    return List.copyOf(names);
  }

  public List<Origin> in(FirewallFile file) {
    return uses(file).stream().map(use -> file.origin(use.line())).distinct().toList();
  }

  /**
   * Changes only the references. Where a guest's name would then hide one of the cluster, the
   * reference to the latter gets the scope {@code dc/}.
   */
  public FirewallFile renamed(FirewallFile file, String newName) {
    Words.requireName("rename", newName);
    FirewallFile safe = file;
    if (definedIn == FileKind.GUEST && !newName.equalsIgnoreCase(name)) {
      List<Use> captured = new References(kind, FileKind.CLUSTER, newName).uses(file, true);
      safe =
          rewritten(
              file, captured, _ -> new ScopedName(kind, ScopedName.CLUSTER, newName).toString());
    }
    boolean hidden = definedIn == FileKind.CLUSTER && guestDefines(file, newName);
    return rewritten(
        safe,
        uses(safe),
        word ->
            new ScopedName(
                    kind,
                    hidden ? ScopedName.CLUSTER : ScopedName.parse(word).orElseThrow().scope(),
                    newName)
                .toString());
  }

  private static FirewallFile rewritten(
      FirewallFile file, List<Use> uses, UnaryOperator<String> change) {
    if (uses.isEmpty()) {
      return file;
    }
    Map<Line, StringBuilder> changed = new HashMap<>();
    for (Use use : uses.reversed()) {
      changed
          .computeIfAbsent(use.line(), line -> new StringBuilder(line.text()))
          .replace(use.offset(), use.offset() + use.word().length(), change.apply(use.word()));
    }
    LineEdits edits = new LineEdits(file);
    changed.forEach((line, text) -> edits.replace(line, text.toString()));
    return edits.apply();
  }

  private boolean guestDefines(FirewallFile file, String wanted) {
    return file.path().kind() == FileKind.GUEST
        && switch (kind) {
          case ALIAS -> file.alias(wanted).isPresent();
          case IPSET -> file.ipSet(wanted).isPresent();
          case GROUP -> false;
        };
  }

  private List<Use> uses(FirewallFile file) {
    return uses(file, definedIn == FileKind.GUEST || !guestDefines(file, name));
  }

  private List<Use> uses(FirewallFile file, boolean unscoped) {
    return uses(file, kind, word -> matches(word, unscoped));
  }

  private static List<Use> uses(FirewallFile file, NameKind kind, Predicate<String> wanted) {
    List<Use> uses = new ArrayList<>();
    for (Section section : file.sections()) {
      for (Line line : section.entries()) {
        String content = line.content();
        List<String> words =
            Words.split(
                content.startsWith("|") || content.startsWith("!")
                    ? content.substring(1)
                    : content);
        int offset = 0;
        for (int i = 0; i < words.size(); i++) {
          String word = words.get(i);
          offset = line.text().indexOf(word, offset);
          if (wanted.test(word) && isReference(kind, section.type(), words, i)) {
            uses.add(new Use(line, offset, word));
          }
          offset += word.length();
        }
      }
    }
    return uses;
  }

  private static boolean isReference(
      NameKind kind, Section.Type section, List<String> words, int index) {
    if (section != Section.Type.RULES && section != Section.Type.GROUP) {
      return section == Section.Type.IPSET && kind == NameKind.ALIAS && index == 0;
    }
    return kind == NameKind.GROUP
        ? index == 1 && words.getFirst().equalsIgnoreCase("group")
        : index > 0
            && RuleOption.ofFlag(words.get(index - 1))
                .filter(option -> option == RuleOption.SOURCE || option == RuleOption.DEST)
                .isPresent();
  }

  private boolean matches(String word, boolean unscoped) {
    if (kind == NameKind.GROUP) {
      return Words.isName(word) && word.equalsIgnoreCase(name);
    }
    String scope = definedIn == FileKind.GUEST ? ScopedName.GUEST : ScopedName.CLUSTER;
    return ScopedName.parse(word)
        .filter(found -> found.kind() == kind && found.name().equalsIgnoreCase(name))
        .filter(found -> found.scope().isEmpty() ? unscoped : found.scope().equals(scope))
        .isPresent();
  }
}
