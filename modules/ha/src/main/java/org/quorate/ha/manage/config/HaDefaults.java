package org.quorate.ha.manage.config;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.quorate.ha.files.DefaultsFile;
import org.quorate.ha.files.DefaultsFile.Mark;
import org.quorate.ha.files.PriorityFile;
import org.quorate.ha.status.RequestedState;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.ServiceId;
import org.quorate.model.config.Section;
import org.quorate.model.config.SectionConfig;

/**
 * The edits of HA by default. A guest is {@link Mark#PENDING} while its resource is added or
 * removed, so that an interruption is not taken for a removal by hand.
 */
public final class HaDefaults {
  private final HaResources resources;
  private final EnrolmentGate gate = new EnrolmentGate();

  HaDefaults(HaResources resources) {
    this.resources = resources;
  }

  public EnrolmentGate gate() {
    return gate;
  }

  private DefaultsFile file() throws IOException {
    return DefaultsFile.read(resources.files());
  }

  /** As {@link DefaultsFile#withScope}. Guests that are enrolled already stay under HA. */
  public void setScope(Optional<String> pool, Optional<Boolean> enable) {
    edit(() -> write(file().withScope(pool, enable)));
  }

  /** Opts a guest out, and removes its resource if that was added automatically. */
  public void exclude(ServiceId sid) throws IOException {
    requireGuest(sid);
    if (isEnrolled(sid)) {
      resources.remove(sid, true);
      return;
    }
    edit(() -> {
      if (resources.configured(sid)) {
        throw new Refused(
            Message.of(
                "enrolment.exclude-resource",
                "cannot exclude '{sid}': it is an HA resource. Remove it with 'ha-manager remove {sid}'",
                sid));
      }
      mark(List.of(sid.name()), Mark.EXCLUDED);
    });
  }

  /** Withdraws an opt-out. */
  public void include(ServiceId sid) throws IOException {
    requireGuest(sid);
    edit(() -> {
      if (!isEnrolled(sid)) {
        mark(List.of(sid.name()), Mark.NONE);
      }
    });
  }

  private void requireGuest(ServiceId sid) throws IOException {
    if (!resources.files().homes().containsKey(sid)) {
      throw Refused.missing(
          Message.of("ha.unknown-guest", "guest '{sid}' does not exist in this cluster", sid));
    }
  }

  /** Whether the guest has a resource that was added automatically. */
  public boolean isEnrolled(ServiceId sid) throws IOException {
    return file().mark(sid).isAutomatic() && resources.configured(sid);
  }

  /**
   * Adds resources, as far as the manager's status has room.
   *
   * @param choice called with the configuration locked: the guests, each with the state that it is
   *     in
   * @return the guests that were added
   */
  public List<ServiceId> enrol(Callable<Map<ServiceId, RequestedState>> choice) {
    List<ServiceId> added = new ArrayList<>();
    edit(() -> {
      SectionConfig config = resources.files().resourcesConfig();
      for (Map.Entry<ServiceId, RequestedState> guest : choice.call().entrySet()) {
        ServiceId sid = guest.getKey();
        if (config.section(sid.name()).isEmpty()
            && !ServiceLimit.isReached(config, resources.members())) {
          config =
              config.with(
                  Section.of(sid.type(), sid.name()).with("state", guest.getValue().text()));
          added.add(sid);
        }
      }
      if (!added.isEmpty()) {
        List<String> vmids = added.stream().map(ServiceId::name).toList();
        dropPriorities(added);
        mark(vmids, Mark.PENDING);
        resources.files().write(config);
        mark(vmids, Mark.ENROLLED);
      }
    });
    return added;
  }

  /** A former resource with the same ID must not make a guest expendable. */
  private void dropPriorities(List<ServiceId> added) throws IOException {
    PriorityFile before = resources.files().priorities();
    List<String> ids = added.stream().map(ServiceId::toString).toList();
    resources.edits().write(PriorityFile.PATH, before.text(), before.without(ids::contains).text());
  }

  /** Completes an enrolment that was interrupted after its resource was written. */
  public void confirm(ServiceId sid) {
    edit(() -> {
      if (isEnrolled(sid)) {
        mark(List.of(sid.name()), Mark.ENROLLED);
      }
    });
  }

  /** As {@link HaResources#forget}, without leaving an opt-out. */
  public List<String> release(ServiceId sid) throws IOException {
    if (isEnrolled(sid)) {
      edit(() -> mark(List.of(sid.name()), Mark.PENDING));
    }
    return resources.forget(sid);
  }

  /** Drops the marks of guests that no longer exist, so that their IDs start afresh. */
  public void forget(Collection<String> vmids) throws IOException {
    if (!Collections.disjoint(file().marked(), vmids)) {
      edit(() -> mark(vmids, Mark.NONE));
    }
  }

  /** An administrator takes the resource over. The configuration is locked. */
  void addedByHand(ServiceId sid) throws IOException {
    mark(List.of(sid.name()), Mark.NONE);
  }

  /** Call with the configuration locked, before the resource is removed. */
  void removedByHand(ServiceId sid) throws IOException {
    DefaultsFile file = file();
    if (file.isEnabledAnywhere() || file.mark(sid).isAutomatic()) {
      mark(
          List.of(sid.name()),
          resources.files().homes().containsKey(sid) ? Mark.EXCLUDED : Mark.NONE);
    }
  }

  private void mark(Collection<String> vmids, Mark mark) throws IOException {
    write(file().withMark(vmids, mark));
  }

  private void write(DefaultsFile after) throws IOException {
    resources.edits().write(DefaultsFile.PATH, file().text(), after.text());
  }

  private interface Change {
    void run() throws Exception;
  }

  private void edit(Change change) {
    resources
        .edits()
        .locked(() -> {
          change.run();
          return true;
        });
  }
}
