package org.quorate.ha.situation;

import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.StorageId;
import org.quorate.model.config.Section;
import org.quorate.model.config.SectionConfig;
import org.quorate.model.config.StorageTrait;

/** Parses the parts of {@code storage.cfg} that determine where guests can run. */
public final class StorageText {
  private StorageText() {}

  /** Storages by name; {@code local} is included even if the text does not define it. */
  public static Map<String, Situation.Storage> parse(String text) {
    Map<String, Situation.Storage> storages = new HashMap<>();
    storages.put("local", new Situation.Storage(false, false, Set.of()));
    for (Section section : SectionConfig.parse(text).sections()) {
      try {
        storages.put(section.id(), storage(section));
      } catch (InvalidInput unreadable) {
        storages.put(section.id(), new Situation.Storage(false, true, Set.of()));
      }
    }
    return storages;
  }

  /**
   * @throws InvalidInput for a storage that guests cannot use, which the guest layer skips too
   */
  private static Situation.Storage storage(Section section) {
    StorageId id = new StorageId(section.id());
    if (StorageTrait.HOST_DIRECTORY.appliesTo(section.type())
        && !section.get("path").orElse("").startsWith("/")) {
      throw new InvalidInput(
          Message.of("ha.storage-without-path", "storage '{storage}' has no absolute path", id));
    }
    Set<NodeName> nodes = new HashSet<>();
    section.get("nodes").stream()
        .flatMap(names -> Arrays.stream(names.split("[,;\\s\\h]+", -1)))
        .filter(name -> !name.isEmpty())
        .forEach(name -> nodes.add(new NodeName(name)));
    return new Situation.Storage(
        // Most plugins are network storage.
        section.flag("shared", !StorageTrait.LOCAL.appliesTo(section.type())),
        section.flag("disable", false),
        nodes);
  }
}
