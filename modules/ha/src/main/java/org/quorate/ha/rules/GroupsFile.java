package org.quorate.ha.rules;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.text.Wording;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.config.FileNotice;
import org.quorate.model.config.Section;
import org.quorate.model.config.SectionConfig;
import org.quorate.model.io.ErrorText;

/**
 * {@code ha/groups.cfg}: {@code group: NAME} with {@code nodes}, {@code restricted} and {@code
 * nofailback}. The file is deleted once it has been migrated to rules.
 *
 * @param groups by name
 * @param problems sections and lines without effect
 */
public record GroupsFile(SortedMap<String, LegacyGroup> groups, List<FileNotice> problems) {
  /** Below {@code /etc/pve}. */
  public static final String PATH = "ha/groups.cfg";

  private static final String TYPE = "group";

  public GroupsFile {
    groups = Collections.unmodifiableSortedMap(new TreeMap<>(groups));
    problems = List.copyOf(problems);
  }

  /** No file, or one that was migrated. */
  public static GroupsFile empty() {
    return new GroupsFile(new TreeMap<>(), List.of());
  }

  /** Parses any text without failing. */
  public static GroupsFile parse(String text) {
    SectionConfig file = SectionConfig.parse(text);
    List<FileNotice> problems = new ArrayList<>();
    file.problems().forEach(problem -> problems.add(problem.in(PATH)));
    SortedMap<String, LegacyGroup> groups = new TreeMap<>();
    for (Section section : file.sections()) {
      try {
        groups.put(section.id(), group(section));
      } catch (InvalidInput bad) {
        problems.add(section.notice(PATH, Wording.noEffect(section.id(), ErrorText.message(bad))));
      }
    }
    return new GroupsFile(groups, problems);
  }

  private static LegacyGroup group(Section section) {
    if (!section.type().equals(TYPE)) {
      throw new InvalidInput(
          Message.of(
              "ha-group.invalid-type",
              "'{type}' is not a group type: use 'group: NAME'",
              Quoted.of(section.type())));
    }
    RuleSection.checkId(section.id());
    return new LegacyGroup(
        section.id(),
        Lists.nodes(
            section
                .get("nodes")
                .orElseThrow(() ->
                    new InvalidInput(
                        Message.of(
                            "ha-group.missing-nodes", "option 'nodes' is missing; add it")))),
        section.flag("restricted", false),
        section.flag("nofailback", false),
        section.get("comment").orElse(null));
  }

  /** Returns the file with an equivalent group for each group rule that an edit removes. */
  public static SectionConfig withEmptied(SectionConfig file, RulesFile before, RulesFile after) {
    SectionConfig kept = file;
    for (Rule rule : before.rules()) {
      String id = LegacyGroups.groupOf(rule).orElse(null);
      if (id != null
          && rule instanceof NodeAffinityRule nodes
          && after.section(rule.id()).isEmpty()) {
        kept = kept.with(section(nodes, kept.section(id).orElseGet(() -> Section.of(TYPE, id))));
      }
    }
    return kept;
  }

  private static Section section(NodeAffinityRule rule, Section group) {
    Section said = group.with("nodes", Lists.text(rule.nodes())).with("restricted", rule.strict());
    @Nullable String comment = rule.comment();
    return comment == null ? said.without("comment") : said.with("comment", comment);
  }
}
