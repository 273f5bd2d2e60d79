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
 * What is wanted of services whose state is {@code ignored} only while the host's own programs work
 * on their guests: with any other state those programs would ask the HA manager instead of doing
 * it. The file {@code ha/quorate-held.cfg} keeps the state that people asked for, from before it is
 * changed until it is back.
 */
public final class HeldStates {
  public static final String PATH = "ha/quorate-held.cfg";

  private static final String STATE = "state";
  private static final String NODE = "node";

  /**
   * One service.
   *
   * @param state what is wanted of it
   * @param node whose programs work on it
   */
  public record Held(RequestedState state, NodeName node) {}

  private HeldStates() {}

  /** Reads the file's text; what cannot be read is left out. */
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
        continue; // its service stays ignored until somebody sets its state
      }
    }
    return held;
  }

  /** The services as people want them. */
  static Resources applied(Resources resources, Map<ServiceId, Held> held) {
    Map<ServiceId, ServiceConfig> managed = new TreeMap<>(resources.managed());
    held.forEach(
        (sid, one) ->
            managed.computeIfPresent(
                sid,
                (same, config) ->
                    config.requested() == RequestedState.IGNORED
                        ? config.withRequested(one.state())
                        : config));
    return new Resources(managed, resources.problems(), resources.homeless());
  }

  /**
   * From now on the host's programs do what they are asked for this guest. Call with the lock
   * "domain-ha" held.
   */
  public static void hold(HaFiles files, ServiceId sid, NodeName node) throws IOException {
    SectionConfig config = files.resourcesConfig();
    Optional<Section> section = config.section(sid.name());
    String state = section.flatMap(one -> one.get(STATE)).orElse(RequestedState.STARTED.text());
    if (section.isEmpty()) {
      return; // not the HA manager's any more
    }
    boolean ignored = state.equals(RequestedState.IGNORED.text());
    SectionConfig held = read(files);
    Optional<Section> before = held.section(sid.name());
    if (ignored && before.isEmpty()) {
      return; // people want it so
    }
    Section entry =
        (ignored ? before.orElseThrow() : Section.of(sid.type(), sid.name()).with(STATE, state))
            .with(NODE, node.value());
    files.tree().write(PATH, held.with(entry).text());
    if (!ignored) {
      files.write(config.with(section.get().with(STATE, RequestedState.IGNORED.text())));
    }
  }

  /** The state is what people asked for again. Call with the lock "domain-ha" held. */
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

  /** The same for all services that this node's programs worked on. */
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
