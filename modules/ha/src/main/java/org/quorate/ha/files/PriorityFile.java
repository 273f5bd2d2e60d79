package org.quorate.ha.files;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.quorate.ha.order.OrderRule;
import org.quorate.ha.status.Importance;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.ha.text.Wording;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.ServiceId;
import org.quorate.model.config.FileNotice;
import org.quorate.model.config.Section;
import org.quorate.model.config.SectionConfig;
import org.quorate.model.io.ErrorText;

/**
 * {@code ha/quorate-priorities.cfg}, which daemons of Proxmox VE do not read.
 *
 * <pre>
 * resource: vm:100
 * &lt;TAB&gt;priority 10
 * &lt;TAB&gt;expendable 1
 * </pre>
 *
 * An invalid section has no effect. Unknown content is written back unchanged. Immutable.
 */
public final class PriorityFile {
  /** Below {@code /etc/pve}. */
  public static final String PATH = "ha/quorate-priorities.cfg";

  static final String TYPE = "resource";
  private static final String PRIORITY = "priority";
  private static final String EXPENDABLE = "expendable";

  /** The properties of a resource that this file stores. */
  public static final List<String> KEYS = List.of(PRIORITY, EXPENDABLE);

  private final SectionConfig file;
  private final Map<ServiceId, Importance> entries = new TreeMap<>();
  private final List<FileNotice> problems = new ArrayList<>();

  private PriorityFile(SectionConfig file) {
    this.file = file;
    file.problems().forEach(problem -> problems.add(problem.in(PATH)));
    for (Section section : file.sections()) {
      try {
        entries.putIfAbsent(ServiceId.parse(section.id()), read(section));
      } catch (InvalidInput bad) {
        problems.add(section.notice(PATH, Wording.noEffect(section.id(), ErrorText.message(bad))));
      }
    }
  }

  /** Parses any text without failing. */
  public static PriorityFile parse(String text) {
    return new PriorityFile(SectionConfig.parse(text));
  }

  private static Importance read(Section section) {
    if (!section.type().equals(TYPE) || !section.id().contains(":")) {
      throw new InvalidInput(
          Message.of("ha.priority-section", "a section must begin like 'resource: vm:100'"));
    }
    String priority = section.get(PRIORITY).orElse("0");
    return new Importance(
        priority.matches("[0-9]{1,9}") ? Integer.parseInt(priority) : -1,
        section.flag(EXPENDABLE, false));
  }

  /** As configured. */
  public Importance of(ServiceId sid) {
    return entries.getOrDefault(sid, Importance.DEFAULT);
  }

  /** The valid properties that are set for the resource with this ID. */
  public Map<String, String> properties(String sid) {
    Map<String, String> set = new LinkedHashMap<>();
    file.section(sid)
        .filter(PriorityFile::isValid)
        .ifPresent(section -> set.putAll(section.properties()));
    set.keySet().retainAll(KEYS);
    return set;
  }

  private static boolean isValid(Section section) {
    try {
      var unused = read(section);
      return true;
    } catch (InvalidInput bad) {
      return false;
    }
  }

  /**
   * Returns a copy with these properties set and those reset. Properties of other files are
   * ignored.
   *
   * @throws InvalidInput if the resulting section is invalid
   */
  public PriorityFile with(ServiceId sid, Map<String, String> set, List<String> delete) {
    if (KEYS.stream().noneMatch(key -> set.containsKey(key) || delete.contains(key))) {
      return this;
    }
    Section section =
        file.section(sid.toString()).orElseGet(() -> Section.of(TYPE, sid.toString()));
    for (String key : KEYS) {
      if (set.containsKey(key)) {
        section = section.with(key, set.get(key));
      } else if (delete.contains(key)) {
        section = section.without(key);
      }
    }
    return read(section).equals(Importance.DEFAULT)
            && KEYS.containsAll(section.properties().keySet())
        ? without(sid.toString()::equals)
        : new PriorityFile(file.with(section));
  }

  /** Returns a copy without the sections of these resource IDs, valid or not. */
  public PriorityFile without(Predicate<String> sids) {
    SectionConfig left = file;
    for (Section section : file.sections()) {
      while (sids.test(section.id()) && left.section(section.id()).isPresent()) {
        left = SectionConfig.parse(left.without(section.id()).text());
      }
    }
    return new PriorityFile(left);
  }

  /** The resources with their importance, and with a notice for each setting without effect. */
  Resources applied(Resources resources, List<OrderRule> order) {
    Map<ServiceId, ServiceConfig> managed = new HashMap<>(resources.managed());
    managed.replaceAll((sid, config) -> config.with(of(sid)));
    inherit(managed, order);
    List<FileNotice> notices = new ArrayList<>(resources.problems());
    notices.addAll(problems);
    entries.forEach((sid, set) -> {
      ServiceConfig config = managed.get(sid);
      if (config == null) {
        note(
            notices,
            sid,
            Wording.noEffect(
                sid.toString(), Message.of("loss.not-managed", "it is not managed by HA")));
      } else if (set.expendable() && !config.importance().expendable()) {
        note(
            notices,
            sid,
            Wording.noEffect(
                EXPENDABLE,
                Message.of(
                    "start-order.needs-expendable",
                    "a guest that is not expendable starts after {sid}",
                    sid)));
      }
    });
    return new Resources(managed, notices, resources.homeless());
  }

  private void note(List<FileNotice> notices, ServiceId sid, Message text) {
    file.section(sid.toString()).ifPresent(section -> notices.add(section.notice(PATH, text)));
  }

  /**
   * Makes each guest as important as those that start after it, which would otherwise wait for it.
   */
  private static void inherit(Map<ServiceId, ServiceConfig> managed, List<OrderRule> order) {
    boolean raised = true;
    while (raised) {
      raised = false;
      for (OrderRule rule : order) {
        for (ServiceId sid : rule.resources()) {
          ServiceConfig dependent = managed.get(sid);
          if (dependent != null && dependent.requested() == RequestedState.STARTED) {
            for (ServiceId first : rule.after()) {
              Importance before = Importance.of(managed.get(first));
              managed.computeIfPresent(
                  first, (_, config) -> config.with(before.atLeast(dependent.importance())));
              raised |= !before.equals(Importance.of(managed.get(first)));
            }
          }
        }
      }
    }
  }

  /** The text for the file; equal to what was read when nothing changed. */
  public String text() {
    return file.text();
  }
}
