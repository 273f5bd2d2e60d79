package org.quorate.ha.files;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.config.Section;
import org.quorate.model.config.SectionConfig;

/**
 * The requested states of services that are set to {@code ignored} only while the host's own
 * programs operate on their guests. In any other state those programs would delegate the operation
 * to the HA manager. The file {@code ha/quorate-held.cfg} keeps the user's requested state from
 * before it is overridden until it is restored.
 */
public final class HeldStates {
  public static final String PATH = "ha/quorate-held.cfg";

  private static final String STATE = "state";
  private static final String NODE = "node";

  /**
   * One held service.
   *
   * @param state its requested state
   * @param node the node whose programs operate on it
   */
  public record Held(RequestedState state, NodeName node) {}

  private HeldStates() {}

  /** Parses the file's text, skipping unreadable entries. */
  public static Map<ServiceId, Held> parse(String text) {
    Map<ServiceId, Held> held = new TreeMap<>();
    for (Section section : SectionConfig.parse(text).sections()) {
      try {
        held.put(
            new ServiceId(section.type(), section.id()),
            new Held(
                RequestedState.parse(section.get(STATE).orElse("")),
                new NodeName(section.get(NODE).orElse(""))));
      } catch (InvalidInput broken) {
        continue; // its service stays ignored until a user sets its state
      }
    }
    return held;
  }

  /** The services with the states that users requested. */
  static Resources applied(Resources resources, Map<ServiceId, Held> held) {
    Map<ServiceId, ServiceConfig> managed = new TreeMap<>(resources.managed());
    held.forEach((sid, one) ->
        managed.computeIfPresent(
            sid,
            (same, config) ->
                config.requested() == RequestedState.IGNORED
                    ? config.withRequested(one.state())
                    : config));
    return new Resources(managed, resources.problems(), resources.homeless());
  }

  /**
   * Lets the host's programs operate on this guest directly. Call with the lock "domain-ha" held.
   */
  public static void hold(HaFiles files, ServiceId sid, NodeName node) throws IOException {
    SectionConfig config = files.resourcesConfig();
    Optional<Section> section = config.section(sid.name());
    String state = section.flatMap(one -> one.get(STATE)).orElse(RequestedState.STARTED.text());
    if (section.isEmpty()) {
      return; // no longer managed by HA
    }
    boolean ignored = state.equals(RequestedState.IGNORED.text());
    SectionConfig held = read(files);
    Optional<Section> before = held.section(sid.name());
    if (ignored && before.isEmpty()) {
      return; // a user requested this state
    }
    Section entry =
        (ignored ? before.orElseThrow() : Section.of(sid.type(), sid.name()).with(STATE, state))
            .with(NODE, node.value());
    files.tree().write(PATH, held.with(entry).text());
    if (!ignored) {
      files.write(config.with(section.get().with(STATE, RequestedState.IGNORED.text())));
    }
  }

  /** Restores the user's requested state. Call with the lock "domain-ha" held. */
  public static void giveBack(HaFiles files, ServiceId sid) throws IOException {
    SectionConfig held = read(files);
    Optional<Section> entry = held.section(sid.name());
    if (entry.isEmpty()) {
      return;
    }
    SectionConfig config = files.resourcesConfig();
    Optional<Section> ignored =
        config
            .section(sid.name())
            .filter(one -> one.get(STATE).equals(Optional.of(RequestedState.IGNORED.text())));
    if (ignored.isPresent()) {
      String state = entry.get().get(STATE).orElse(RequestedState.STARTED.text());
      files.write(config.with(ignored.get().with(STATE, state)));
    }
    SectionConfig left = held.without(sid.name());
    if (left.sections().isEmpty()) {
      files.tree().remove(PATH);
    } else {
      files.tree().write(PATH, left.text());
    }
  }

  /** Restores the requested states of all services that this node's programs operated on. */
  public static void giveBackAll(HaFiles files, NodeName node) throws IOException {
    for (Map.Entry<ServiceId, Held> entry : parse(read(files).text()).entrySet()) {
      if (entry.getValue().node().equals(node)) {
        giveBack(files, entry.getKey());
      }
    }
  }

  private static SectionConfig read(HaFiles files) throws IOException {
    return files.tree().read(PATH).map(SectionConfig::parse).orElseGet(SectionConfig::empty);
  }
}
