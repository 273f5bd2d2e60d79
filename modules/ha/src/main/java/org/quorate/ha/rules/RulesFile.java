package org.quorate.ha.rules;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.text.Wording;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.config.FileNotice;
import org.quorate.model.config.Section;
import org.quorate.model.config.SectionConfig;
import org.quorate.model.io.ErrorText;

/**
 * {@code ha/rules.cfg}, with the {@link NonStrictRules} that share its names.
 *
 * <pre>
 * node-affinity: web-on-fast-nodes
 * &lt;TAB&gt;resources vm:100,vm:101
 * &lt;TAB&gt;nodes node1:2,node2:1
 * &lt;TAB&gt;strict 1
 *
 * resource-affinity: databases-apart
 * &lt;TAB&gt;resources vm:200,vm:201
 * &lt;TAB&gt;affinity negative
 * </pre>
 *
 * A section that cannot be read has no effect and is named in {@link #problems()}; the others hold.
 * Text that was not changed is written back as it was: comments, unknown keys and types, unreadable
 * sections. Immutable.
 */
public final class RulesFile {
  /** Below {@code /etc/pve}. */
  public static final String PATH = "ha/rules.cfg";

  private final SectionConfig file;
  private final NonStrictRules nonStrict;
  private final List<Rule> rules;
  private final List<FileNotice> problems;
  private final Map<String, Message> unreadable;

  private record Compiled(LegacyGroups groups, Set<NodeName> nodes, Compilation result) {}

  /** Replaced when {@link #compiled} gets other arguments; an explanation asks for each guest. */
  private volatile @Nullable Compiled last;

  private RulesFile(SectionConfig file, SectionConfig nonStrict) {
    this.nonStrict = new NonStrictRules(nonStrict, file);
    this.file = file;
    List<Rule> read = new ArrayList<>();
    List<FileNotice> skipped = new ArrayList<>();
    Map<String, Message> reasons = new HashMap<>();
    file.problems().forEach(problem -> skipped.add(problem.in(PATH)));
    for (Section section : file.sections()) {
      try {
        read.add(RuleSection.read(section));
      } catch (InvalidInput bad) {
        reasons.put(section.id(), ErrorText.message(bad));
        skipped.add(section.notice(PATH, Wording.noEffect(section.id(), ErrorText.message(bad))));
      }
    }
    this.rules = List.copyOf(read);
    this.problems = List.copyOf(skipped);
    this.unreadable = Map.copyOf(reasons);
  }

  /** The file without a rule. */
  public static RulesFile empty() {
    return new RulesFile(SectionConfig.empty(), SectionConfig.empty());
  }

  /** Parses any text without failing. */
  public static RulesFile parse(String text) {
    return parse(text, "");
  }

  /** The same with the text of {@link NonStrictRules#PATH}. */
  public static RulesFile parse(String text, String nonStrict) {
    return new RulesFile(SectionConfig.parse(text), SectionConfig.parse(nonStrict));
  }

  /** The other accessors describe only {@code rules.cfg}. */
  public NonStrictRules nonStrict() {
    return nonStrict;
  }

  /** Both files, for their digest. */
  public String combinedText() {
    return nonStrict.text().isEmpty() ? text() : text() + NonStrictRules.PATH + nonStrict.text();
  }

  /** The readable rules, in file order. */
  public List<Rule> rules() {
    return rules;
  }

  public Optional<Rule> rule(String id) {
    return rules.stream().filter(rule -> rule.id().equals(id)).findFirst();
  }

  /** All sections, readable or not, in the order of the file. */
  public List<Section> sections() {
    return file.sections();
  }

  /** The section of this id, readable or not. */
  public Optional<Section> section(String id) {
    return file.section(id);
  }

  /** Why the section of this id has no effect; empty when it is a rule. */
  public Optional<Message> problem(String id) {
    return Optional.ofNullable(unreadable.get(id));
  }

  /** Sections and lines without effect. */
  public List<FileNotice> problems() {
    return problems;
  }

  /**
   * Returns a copy in which the rule replaces the one with its id, or is appended. Unknown keys are
   * preserved.
   *
   * @throws InvalidInput if the id is taken by a section of another type, or cannot be written
   */
  public RulesFile with(Rule rule) {
    return new RulesFile(file.with(written(rule, file)), removed(nonStrict.file(), rule.id()));
  }

  /** As {@link #with}, for a rule that is or becomes a preference. */
  public RulesFile withNonStrict(ResourceAffinityRule rule) {
    return new RulesFile(
        removed(file, rule.id()), nonStrict.file().with(written(rule, nonStrict.file())));
  }

  private static Section written(Rule rule, SectionConfig file) {
    Optional<Section> old = file.section(rule.id());
    if (old.isPresent() && !old.get().type().equals(rule.type())) {
      throw new InvalidInput(
          Message.of(
              "ha-rule.name-of-other-type",
              "rule '{id}' is of type {type}; remove it first or choose another name",
              rule.id(),
              old.get().type()));
    }
    Section section = old.orElseGet(() -> Section.of(rule.type(), rule.id()));
    return RuleSection.write(rule, section);
  }

  /** Returns a copy without the rule, including duplicate sections of that name. */
  public RulesFile without(String id) {
    return new RulesFile(removed(file, id), removed(nonStrict.file(), id));
  }

  /** Returns a copy without this resource; a rule left without resources is removed. */
  public RulesFile without(ServiceId resource) {
    RulesFile left = this;
    for (Rule rule : Stream.<Rule>concat(rules.stream(), nonStrict.rules().stream()).toList()) {
      if (rule.resources().contains(resource)) {
        SortedSet<ServiceId> others = new TreeSet<>(rule.resources());
        others.remove(resource);
        left =
            others.isEmpty()
                ? left.without(rule.id())
                : new RulesFile(
                    narrowed(left.file, rule.id(), others),
                    narrowed(left.nonStrict.file(), rule.id(), others));
      }
    }
    return left;
  }

  private static SectionConfig removed(SectionConfig file, String id) {
    SectionConfig left = file;
    while (left.section(id).isPresent()) {
      left = SectionConfig.parse(left.without(id).text());
    }
    return left;
  }

  private static SectionConfig narrowed(
      SectionConfig file, String id, SortedSet<ServiceId> resources) {
    return file.section(id)
        .map(section -> file.with(section.with(RuleSection.RESOURCES, Lists.text(resources))))
        .orElse(file);
  }

  /** The text for the file; equal to what was read when nothing changed. */
  public String text() {
    return file.text();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof RulesFile that && combinedText().equals(that.combinedText());
  }

  @Override
  public int hashCode() {
    return text().hashCode();
  }

  @Override
  public String toString() {
    return text();
  }

  /** The effective rules, together with these groups. */
  public Compilation compiled(LegacyGroups groups, Set<NodeName> nodes) {
    Compiled known = last;
    if (known == null || !known.groups().equals(groups) || !known.nodes().equals(nodes)) {
      known =
          new Compiled(groups, Set.copyOf(nodes), Compilation.of(groups.inMemory(rules()), nodes));
      last = known;
    }
    return known.result();
  }
}
