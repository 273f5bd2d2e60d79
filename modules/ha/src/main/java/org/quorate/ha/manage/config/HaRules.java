package org.quorate.ha.manage.config;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.rules.Affinity;
import org.quorate.ha.rules.Compilation;
import org.quorate.ha.rules.CompiledRules;
import org.quorate.ha.rules.Lists;
import org.quorate.ha.rules.NodeAffinityRule;
import org.quorate.ha.rules.ResourceAffinityRule;
import org.quorate.ha.rules.Rule;
import org.quorate.ha.rules.RuleFinding;
import org.quorate.ha.rules.RulesFile;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ObjectKind;
import org.quorate.model.Refused;
import org.quorate.model.ServiceId;
import org.quorate.model.config.Flag;
import org.quorate.model.config.Section;
import org.quorate.model.io.ErrorText;
import org.quorate.model.json.OptionValue;
import org.quorate.tree.TextDigest;

/** Lets administrators read and edit the rules, strict or not. */
public final class HaRules {
  /** Properties that are flags; returned as numbers. */
  private static final Set<String> FLAGS = Set.of("strict", "disable");

  private final HaResources resources;

  public HaRules(HaResources resources) {
    this.resources = resources;
  }

  /**
   * All rules, or those of a type, or those about a resource; each with {@code problem} when it has
   * no effect.
   */
  public List<HaRuleRow> list(Optional<String> type, Optional<String> resource) throws IOException {
    RulesFile file = resources.rules();
    Optional<ServiceId> about = resource.map(ServiceId::parse);
    Map<String, Message> problems = problems(file);
    String digest = TextDigest.of(file.combinedText());
    List<HaRuleRow> rows = new ArrayList<>();
    for (Section section : sections(file)) {
      boolean isAbout =
          about.isEmpty()
              || readable(file, section.id())
                  .filter(rule -> rule.resources().contains(about.get()))
                  .isPresent();
      if (isAbout && (type.isEmpty() || type.get().equals(section.type()))) {
        rows.add(row(section, problems, digest));
      }
    }
    return rows;
  }

  public HaRuleRow one(String id) throws IOException {
    RulesFile file = resources.rules();
    return row(find(file, id), problems(file), TextDigest.of(file.combinedText()));
  }

  /** Why rules have no effect, by rule. */
  private Map<String, Message> problems(RulesFile file) {
    Map<String, Message> problems = new LinkedHashMap<>();
    file.sections()
        .forEach(section ->
            file.problem(section.id()).ifPresent(why -> problems.put(section.id(), why)));
    infeasible(file, resources.members())
        .forEach((rule, why) -> problems.merge(rule, why, (one, more) -> one.then("; ", more)));
    CompiledRules strict = Compilation.of(file.rules(), resources.members()).compiled();
    for (Section section : file.nonStrict().sections()) {
      file.nonStrict()
          .problem(section.id(), strict)
          .ifPresent(why -> problems.put(section.id(), why));
    }
    return problems;
  }

  private static HaRuleRow row(Section section, Map<String, Message> problems, String digest) {
    Map<String, Object> settings = new LinkedHashMap<>();

    section
        .properties()
        .forEach((key, value) ->
            settings.put(
                key,
                FLAGS.contains(key) && Flag.parse(value).isPresent()
                    ? (Object) (Flag.isOn(value) ? 1 : 0)
                    : value));
    if (settings.containsKey("disable")) {
      settings.put("disable", 1); // any value disables the rule
    }
    settings.keySet().removeAll(Set.of("rule", "type", "problem", "digest"));
    return new HaRuleRow(
        section.id(),
        section.type(),
        OptionValue.ofAll(settings),
        problems.get(section.id()),
        digest);
  }

  public void create(String id, String type, Map<String, String> properties) {
    resources
        .edits()
        .rules(
            Optional.empty(),
            file -> {
              refuseWhileThereAreGroups();
              if (section(file, id).isPresent()) {
                throw Refused.parameter(
                    "rule",
                    Message.of(
                        "ha-rule.exists",
                        "a rule with this name already exists: choose another name or use 'rules set'"));
              }
              return accepted(file, rule(id, type, null, properties), isStrict(properties, true));
            });
  }

  public void change(
      String id,
      String type,
      Map<String, String> properties,
      List<String> delete,
      Optional<String> digest) {
    resources
        .edits()
        .rules(
            digest,
            file -> {
              Section section = find(file, id);
              if (!section.type().equals(type)) {
                throw Refused.parameter(
                    "type",
                    Message.of("ha-rule.other-type", "the rule is of type {type}", section.type()));
              }
              Section left = section;
              for (String key : delete) {
                left = left.without(key);
              }
              boolean strict = file.section(id).isPresent() || delete.contains("strict");
              return accepted(file, rule(id, type, left, properties), isStrict(properties, strict));
            });
  }

  public void remove(String id) {
    resources
        .edits()
        .rules(
            Optional.empty(),
            file -> {
              find(file, id);
              return file.without(id);
            });
  }

  /** Rules and groups do not mix: the HA manager must convert the groups to rules first. */
  private void refuseWhileThereAreGroups() throws IOException {
    if (!resources.groupsConfig().sections().isEmpty()) {
      throw new Refused(
          Message.of(
              "ha-group.not-migrated",
              "some HA groups have not been migrated to rules yet: the HA manager migrates them automatically once all nodes are online and on version 9; see 'ha-manager groupconfig'"));
    }
  }

  private static Section find(RulesFile file, String id) {
    return section(file, id).orElseThrow(() -> ObjectKind.HA_RULE.missing(id));
  }

  private static Optional<Section> section(RulesFile file, String id) {
    return sections(file).stream().filter(section -> section.id().equals(id)).findFirst();
  }

  /** Those of both files, as the API shows them: only the file decides about strictness. */
  private static List<Section> sections(RulesFile file) {
    return Stream.concat(
            file.sections().stream()
                .map(one ->
                    one.type().equals(ResourceAffinityRule.TYPE) ? one.without("strict") : one),
            file.nonStrict().sections().stream().map(one -> one.with("strict", "0")))
        .toList();
  }

  private static Optional<Rule> readable(RulesFile file, String id) {
    return file.rule(id).or(() -> file.nonStrict().rule(id));
  }

  private static boolean isStrict(Map<String, String> given, boolean otherwise) {
    return Optional.ofNullable(given.get("strict")).flatMap(Flag::parse).orElse(otherwise);
  }

  /** Builds the rule from the given properties, with the section's values as defaults. */
  private static Rule rule(
      String id, String type, @Nullable Section before, Map<String, String> given) {
    Properties properties = new Properties(before, given);
    boolean disabled = properties.presentOrFlag("disable");
    String comment = properties.get("comment").orElse(null);
    SortedSet<ServiceId> about = properties.required("resources", Lists::resources);
    return switch (type) {
      case NodeAffinityRule.TYPE -> {
        properties.refuse("affinity", foreignTo(type));
        SortedMap<NodeName, Integer> nodes = properties.required("nodes", Lists::nodes);
        boolean strict = properties.get("strict").flatMap(Flag::parse).orElse(false);
        yield new NodeAffinityRule(id, about, nodes, strict, disabled, comment);
      }
      case ResourceAffinityRule.TYPE -> {
        properties.refuse("nodes", foreignTo(type));
        Affinity affinity = properties.required("affinity", Affinity::parse);
        yield new ResourceAffinityRule(id, about, affinity, disabled, comment);
      }
      default ->
          throw Refused.parameter(
              "type", Message.of("ha-rule.types", "use node-affinity or resource-affinity"));
    };
  }

  /** The properties of a rule. */
  private record Properties(@Nullable Section before, Map<String, String> given) {
    Optional<String> get(String key) {
      String value = given.get(key);
      return value != null
          ? Optional.of(value)
          : before == null ? Optional.empty() : before.get(key);
    }

    /** A flag that is set in the file by its mere presence, but not in a call. */
    boolean presentOrFlag(String key) {
      String value = given.get(key);
      return value != null
          ? Flag.parse(value).orElse(true)
          : before != null && before.get(key).isPresent();
    }

    <T> T required(String key, java.util.function.Function<String, T> read) {
      String text =
          get(key)
              .orElseThrow(() ->
                  Refused.parameter(
                      key,
                      Message.of(
                          "ha-rule.missing-property",
                          "property is missing and it is not optional")));
      try {
        return read.apply(text);
      } catch (InvalidInput bad) {
        throw Refused.parameter(key, ErrorText.message(bad));
      }
    }

    void refuse(String key, Message why) {
      if (given.containsKey(key)) {
        throw Refused.parameter(key, why);
      }
    }
  }

  /**
   * The file with the rule, provided that it is feasible and its newly referenced nodes and
   * resources exist.
   */
  private RulesFile accepted(RulesFile file, Rule rule, boolean strict) throws IOException {
    @Nullable Rule before = readable(file, rule.id()).orElse(null);
    for (ServiceId sid : rule.resources()) {
      if (before == null || !before.resources().contains(sid)) {
        refuseUnmanaged(sid);
      }
    }
    if (rule instanceof NodeAffinityRule affinity) {
      for (NodeName node : affinity.nodes().keySet()) {
        if (!(before instanceof NodeAffinityRule old && old.nodes().containsKey(node))) {
          resources.refuseUnknown(node, "nodes");
        }
      }
    }
    if (!strict && rule instanceof ResourceAffinityRule preference) {
      RulesFile relaxed = file.withNonStrict(preference);
      Message problem = problems(relaxed).get(rule.id());
      if (problem != null) {
        throw Refused.parameter("resources", problem);
      }
      return relaxed;
    }
    RulesFile after = file.with(rule);
    refuseInfeasible("resources", after, resources.members(), rule.id()::equals);
    return after;
  }

  private void refuseUnmanaged(ServiceId sid) throws IOException {
    if (resources.files().resources().managed().containsKey(sid)) {
      return;
    }
    Message why =
        !resources.configured(sid)
            ? Message.of(
                "ha-rule.resource-not-managed",
                "is not under HA management: add it with 'ha-manager add {sid}'",
                sid)
            : resources.files().homes().containsKey(sid)
                ? Message.of(
                    "ha-rule.resource-invalid",
                    "has an invalid HA configuration: see 'ha-manager config' and correct it with 'ha-manager set {sid}'",
                    sid)
                : Message.of(
                    "ha-rule.resource-without-guest",
                    "is under HA management, but its guest no longer exists: remove it with 'ha-manager remove {sid}'",
                    sid);
    throw Refused.parameter("resources", Message.of("ha-rule.resource", "'{sid}' {why}", sid, why));
  }

  /** Why rules are infeasible, by rule. */
  static Map<String, Message> infeasible(RulesFile file, Set<NodeName> members) {
    Map<String, Message> problems = new LinkedHashMap<>();
    for (RuleFinding finding : Compilation.of(file.rules(), members).dropped()) {
      problems.merge(finding.rule(), finding.sentence(), (one, more) -> one.then("; ", more));
    }
    return problems;
  }

  /**
   * Refuses an edit if it leaves one of the affected rules infeasible.
   *
   * @param parameter the edit's parameter to name in the error
   */
  static void refuseInfeasible(
      String parameter, RulesFile after, Set<NodeName> members, Predicate<String> concerned) {
    Message findings =
        Message.joined(
            "; ",
            infeasible(after, members).entrySet().stream()
                .filter(problem -> concerned.test(problem.getKey()))
                .map(Map.Entry::getValue)
                .toList());
    if (!findings.isEmpty()) {
      throw Refused.parameter(parameter, findings);
    }
  }

  private static Message foreignTo(String type) {
    return Message.of(
        "ha-rule.foreign-property", "is not a property of rules of type {type}", type);
  }
}
