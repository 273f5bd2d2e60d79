package org.quorate.ha.order;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.readiness.Probe;
import org.quorate.ha.rules.Lists;
import org.quorate.ha.text.Wording;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.ServiceId;
import org.quorate.model.config.FileNotice;
import org.quorate.model.config.Flag;
import org.quorate.model.config.Section;
import org.quorate.model.config.SectionConfig;
import org.quorate.model.io.ErrorText;

/**
 * {@code ha/quorate-order.cfg}: a Quorate-specific file that foreign managers do not read.
 *
 * <pre>
 * start-order: web-after-db
 * &lt;TAB&gt;resources vm:101,vm:102
 * &lt;TAB&gt;after vm:100
 * &lt;TAB&gt;ready tcp:10.0.0.5:5432
 * &lt;TAB&gt;timeout 300
 * </pre>
 *
 * A section that cannot be read has no effect and is named in {@link #problems()}, as are the rules
 * that form a cycle. Immutable.
 */
public final class OrderFile {
  /** Below {@code /etc/pve}. */
  public static final String PATH = "ha/quorate-order.cfg";

  private static final Pattern ID = Pattern.compile("[A-Za-z][A-Za-z0-9_-]{1,127}");
  private static final String RESOURCES = "resources";
  private static final String AFTER = "after";
  private static final String READY = "ready";
  private static final String TIMEOUT = "timeout";
  private static final String DISABLE = "disable";
  private static final String COMMENT = "comment";

  private final SectionConfig file;
  private final List<OrderRule> all;
  private final List<OrderRule> effective;
  private final List<FileNotice> problems;

  private OrderFile(SectionConfig file) {
    this.file = file;
    List<OrderRule> read = new ArrayList<>();
    List<FileNotice> skipped = new ArrayList<>();
    file.problems().forEach(problem -> skipped.add(problem.in(PATH)));
    for (Section section : file.sections()) {
      try {
        read.add(read(section));
      } catch (InvalidInput bad) {
        skipped.add(section.notice(PATH, Wording.noEffect(section.id(), ErrorText.message(bad))));
      }
    }
    List<OrderRule> enabled = read.stream().filter(rule -> !rule.disabled()).toList();
    CycleFinder circle = new CycleFinder(enabled);
    Optional<List<ServiceId>> found = circle.find();
    found.ifPresent(way ->
        skipped.add(
            new FileNotice(
                PATH,
                0,
                Message.of(
                    "start-order.in-cycle",
                    "the rules in the dependency cycle {cycle} have no effect: remove one of them",
                    text(way)))));
    this.all = List.copyOf(read);
    this.effective = found.isEmpty() ? enabled : circle.without();
    this.problems = List.copyOf(skipped);
  }

  public static OrderFile empty() {
    return new OrderFile(SectionConfig.empty());
  }

  /** Parses any text without failing. */
  public static OrderFile parse(String text) {
    return new OrderFile(SectionConfig.parse(text));
  }

  /** The effective rules. */
  public List<OrderRule> rules() {
    return effective;
  }

  /** All readable rules, including disabled and cyclic ones. */
  public List<OrderRule> all() {
    return all;
  }

  /** Sections and lines without effect. */
  public List<FileNotice> problems() {
    return problems;
  }

  /**
   * Returns a copy with this rule added or replaced by name.
   *
   * @throws InvalidInput naming the cycle, if the rules would form one
   */
  public OrderFile with(OrderRule rule) {
    List<OrderRule> then = new ArrayList<>(all);
    then.removeIf(other -> other.disabled() || other.id().equals(rule.id()));
    if (!rule.disabled()) {
      then.add(rule);
    }
    new CycleFinder(then)
        .find()
        .ifPresent(way -> {
          throw new InvalidInput(
              Message.of(
                  "start-order.cycle",
                  "'{id}' would create a dependency cycle: {cycle}; remove another rule of the cycle first",
                  rule.id(),
                  text(way)));
        });
    Section section = Section.of(OrderRule.TYPE, checked(rule.id()));
    section = section.with(RESOURCES, join(rule.resources())).with(AFTER, join(rule.after()));
    section = section.with(READY, rule.ready().text());
    section = section.with(TIMEOUT, Integer.toString(rule.timeoutSeconds()));
    section = rule.disabled() ? section.with(DISABLE, true) : section;
    String comment = rule.comment();
    section = comment == null ? section : section.with(COMMENT, comment);
    return new OrderFile(file.with(section));
  }

  /** Whether there is a section of this name, readable or not. */
  public boolean has(String id) {
    return file.section(id).isPresent();
  }

  /** Without the section of this name. */
  public OrderFile without(String id) {
    return new OrderFile(file.without(id));
  }

  /**
   * Returns a copy without this resource; a rule left without dependents or dependencies is
   * removed.
   */
  public OrderFile without(ServiceId resource) {
    SectionConfig left = file;
    for (OrderRule rule : all) {
      SortedSet<ServiceId> resources = others(rule.resources(), resource);
      SortedSet<ServiceId> after = others(rule.after(), resource);
      if (resources.isEmpty() || after.isEmpty()) {
        left = left.without(rule.id());
      } else if (resources.size() < rule.resources().size() || after.size() < rule.after().size()) {
        Section section = left.section(rule.id()).orElseThrow();
        left = left.with(section.with(RESOURCES, join(resources)).with(AFTER, join(after)));
      }
    }
    return new OrderFile(left);
  }

  private static SortedSet<ServiceId> others(SortedSet<ServiceId> all, ServiceId without) {
    SortedSet<ServiceId> others = new TreeSet<>(all);
    others.remove(without);
    return others;
  }

  public String text() {
    return file.text();
  }

  /** {@code vm:101 after vm:100 after vm:101}. */
  private static String text(List<ServiceId> way) {
    return way.stream().map(ServiceId::toString).collect(Collectors.joining(" after "));
  }

  private static String join(SortedSet<ServiceId> resources) {
    return resources.stream().map(ServiceId::toString).collect(Collectors.joining(","));
  }

  private static String checked(String id) {
    if (!ID.matcher(id).matches()) {
      throw new InvalidInput(
          Message.of(
              "start-order.invalid-name",
              "'{id}' is not a valid name: use a letter, then letters, digits, - and _",
              Quoted.of(id)));
    }
    return id;
  }

  private static OrderRule read(Section section) {
    if (!section.type().equals(OrderRule.TYPE)) {
      throw new InvalidInput(
          Message.of("start-order.invalid-type", "its type is not {type}", OrderRule.TYPE));
    }
    @Nullable String comment = section.get(COMMENT).orElse(null);
    return new OrderRule(
        checked(section.id()),
        resources(section, RESOURCES),
        resources(section, AFTER),
        section.get(READY).map(Probe::parse).orElse(OrderRule.READY_DEFAULT),
        section.get(TIMEOUT).map(OrderFile::seconds).orElse(OrderRule.TIMEOUT_DEFAULT_SECONDS),
        section.get(DISABLE).filter(text -> !Flag.isOff(text)).isPresent(),
        comment);
  }

  private static SortedSet<ServiceId> resources(Section section, String key) {
    return section
        .get(key)
        .map(Lists::resources)
        .map(TreeSet::new)
        .orElseThrow(() ->
            new InvalidInput(Message.of("start-order.missing-option", "'{key}' is missing", key)));
  }

  private static int seconds(String text) {
    if (!text.strip().matches("[0-9]{1,6}")) {
      throw new InvalidInput(
          Message.of(
              "start-order.invalid-seconds",
              "'{value}' is not a number of seconds",
              Quoted.of(text)));
    }
    return Integer.parseInt(text.strip());
  }
}
