package org.quorate.ha.files;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.ServiceId;
import org.quorate.model.VmId;
import org.quorate.model.config.FileNotice;
import org.quorate.model.config.Flag;
import org.quorate.model.config.Section;
import org.quorate.model.config.SectionConfig;

/**
 * {@code ha/quorate-default.cfg}: where HA by default applies, and what it knows about single
 * guests.
 *
 * <pre>
 * scope: cluster
 * &lt;TAB&gt;enable 1
 *
 * scope: pool/test
 * &lt;TAB&gt;enable 0
 *
 * guest: 100
 * &lt;TAB&gt;state excluded
 * </pre>
 *
 * An invalid value excludes its scope or guest. Immutable.
 */
public final class DefaultsFile {
  /** Below {@code /etc/pve}. */
  public static final String PATH = "ha/quorate-default.cfg";

  static final String SCOPE = "scope";
  static final String GUEST = "guest";
  private static final String CLUSTER = "cluster";
  private static final String POOL = "pool/";
  private static final String ENABLE = "enable";
  private static final String STATE = "state";

  /** What the file says about a guest. */
  public enum Mark {
    NONE,
    /** Its resource is being added or removed automatically, and may or may not exist. */
    PENDING,
    /** Its resource was added automatically. If that is missing, somebody has removed it. */
    ENROLLED,
    EXCLUDED;

    public boolean isAutomatic() {
      return this == PENDING || this == ENROLLED;
    }

    String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private final SectionConfig file;
  private final SortedMap<String, Boolean> scopes = new TreeMap<>();
  private final Map<String, Mark> marks = new TreeMap<>();
  private final List<FileNotice> problems = new ArrayList<>();

  private DefaultsFile(SectionConfig file) {
    this.file = file;
    problems.addAll(file.notices(PATH, SCOPE, GUEST));
    file.sections().forEach(this::read);
  }

  private void read(Section section) {
    String id = section.id();
    if (section.type().equals(SCOPE) && (id.equals(CLUSTER) || id.startsWith(POOL))) {
      Optional<Boolean> enable = section.get(ENABLE).flatMap(Flag::parse);
      scopes.put(id, enable.orElse(false));
      if (enable.isEmpty()) {
        report(
            section,
            Message.of("enrolment.invalid-enable", "is excluded: 'enable' must be 0 or 1"));
      }
    } else if (section.type().equals(GUEST) && VmId.isValid(id)) {
      Optional<Mark> mark =
          Stream.of(Mark.PENDING, Mark.ENROLLED, Mark.EXCLUDED)
              .filter(one -> one.text().equals(section.get(STATE).orElse("")))
              .findFirst();
      marks.put(id, mark.orElse(Mark.EXCLUDED));
      if (mark.isEmpty()) {
        report(
            section,
            Message.of(
                "enrolment.invalid-state",
                "is excluded: 'state' must be pending, enrolled or excluded"));
      }
    } else if (Set.of(SCOPE, GUEST).contains(section.type())) {
      report(
          section,
          Message.of(
              "enrolment.invalid-section",
              "has no effect: use 'scope: cluster', 'scope: pool/NAME' or 'guest: VMID'"));
    }
  }

  private void report(Section section, Message problem) {
    problems.add(
        section.notice(
            PATH,
            Message.of("enrolment.section", "'{id}' {problem}", Quoted.of(section.id()), problem)));
  }

  /** Parses any text without failing. */
  public static DefaultsFile parse(String text) {
    return new DefaultsFile(SectionConfig.parse(text));
  }

  public static DefaultsFile read(HaFiles files) throws IOException {
    return parse(files.tree().read(PATH).orElse(""));
  }

  public boolean isEnabledAnywhere() {
    return scopes.containsValue(true);
  }

  /**
   * Whether a guest in this pool, or in none, is in scope. A nested pool inherits from its parent.
   */
  public boolean covers(Optional<String> pool) {
    for (String id = scope(pool); id.startsWith(POOL); id = id.substring(0, id.lastIndexOf('/'))) {
      Boolean enabled = scopes.get(id);
      if (enabled != null) {
        return enabled;
      }
    }
    return scopes.getOrDefault(CLUSTER, false);
  }

  /** The pools with a setting of their own. */
  public List<String> pools() {
    return scopes.keySet().stream()
        .filter(id -> id.startsWith(POOL))
        .map(id -> id.substring(POOL.length()))
        .toList();
  }

  /**
   * @param pool empty for the cluster
   * @param enable empty removes the setting
   */
  public DefaultsFile withScope(Optional<String> pool, Optional<Boolean> enable) {
    String id = scope(pool);
    return new DefaultsFile(
        enable
            .map(on -> file.with(Section.of(SCOPE, id).with(ENABLE, Flag.text(on))))
            .orElseGet(() -> file.without(id)));
  }

  private static String scope(Optional<String> pool) {
    return pool.map(POOL::concat).orElse(CLUSTER);
  }

  public Mark mark(ServiceId sid) {
    return marks.getOrDefault(sid.name(), Mark.NONE);
  }

  /** The VMIDs that have a mark. */
  public Set<String> marked() {
    return Set.copyOf(marks.keySet());
  }

  public DefaultsFile withMark(Collection<String> vmids, Mark mark) {
    SectionConfig changed = file;
    for (String vmid : vmids) {
      if (VmId.isValid(vmid) && marks.getOrDefault(vmid, Mark.NONE) != mark) {
        changed =
            mark == Mark.NONE
                ? changed.without(vmid)
                : changed.with(Section.of(GUEST, vmid).with(STATE, mark.text()));
      }
    }
    return new DefaultsFile(changed);
  }

  public List<FileNotice> problems() {
    return List.copyOf(problems);
  }

  public String text() {
    return file.text();
  }
}
