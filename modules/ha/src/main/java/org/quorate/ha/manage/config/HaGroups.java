package org.quorate.ha.manage.config;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.quorate.ha.rules.GroupsFile;
import org.quorate.ha.rules.Lists;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ObjectKind;
import org.quorate.model.Refused;
import org.quorate.model.config.Section;
import org.quorate.model.config.SectionConfig;
import org.quorate.model.json.OptionValue;
import org.quorate.tree.TextDigest;

/**
 * {@code ha/groups.cfg}: the legacy node groups that predate rules. They can be edited until rules
 * exist; the HA manager converts them to rules automatically.
 */
public final class HaGroups {
  public static final String TYPE = "group";
  private static final Set<String> FLAGS = Set.of("restricted", "nofailback");

  private final HaResources resources;

  public HaGroups(HaResources resources) {
    this.resources = resources;
  }

  public List<HaGroupRow> list() throws IOException {
    SectionConfig config = resources.groupsConfig();
    List<HaGroupRow> rows = new ArrayList<>();
    String digest = TextDigest.of(config.text());
    config.sections().forEach(section -> rows.add(row(section, digest)));
    return rows;
  }

  public HaGroupRow one(String id) throws IOException {
    SectionConfig config = resources.groupsConfig();
    return row(find(config, id), TextDigest.of(config.text()));
  }

  private static HaGroupRow row(Section section, String digest) {
    Map<String, OptionValue> settings = new LinkedHashMap<>();
    section
        .properties()
        .forEach((key, value) ->
            settings.put(
                key, OptionValue.of(FLAGS.contains(key) ? section.flag(key, false) : value)));
    settings.keySet().removeAll(Set.of("group", "type", "digest"));
    return new HaGroupRow(section.id(), section.type(), settings, digest);
  }

  public void create(String id, Map<String, String> properties) {
    resources
        .edits()
        .groups(
            Optional.empty(),
            config -> {
              refuseOnceThereAreRules(id, properties.getOrDefault("nodes", "NODES"));
              if (config.section(id).isPresent()) {
                throw new Refused(
                    Message.of(
                        "ha-group.exists",
                        "HA group '{id}' already exists: use 'ha-manager groupset {id}'",
                        id));
              }
              return config.with(checked(with(Section.of(TYPE, id), properties)));
            });
  }

  public void change(
      String id, Map<String, String> properties, List<String> delete, Optional<String> digest) {
    resources
        .edits()
        .groups(
            digest,
            config -> {
              refuseOnceThereAreRules(id, properties.getOrDefault("nodes", "NODES"));
              Section section = with(find(config, id), properties);
              for (String key : delete) {
                if (properties.containsKey(key) || key.equals("nodes")) {
                  throw Refused.parameter(
                      "delete", Message.of("ha.not-deletable", "'{key}' cannot be deleted", key));
                }
                section = section.without(key);
              }
              return config.with(checked(section));
            });
  }

  public void remove(String id) {
    resources
        .edits()
        .groups(
            Optional.empty(),
            config -> {
              find(config, id);
              List<String> users =
                  resources.files().resourcesConfig().sections().stream()
                      .filter(section -> section.get(TYPE).filter(id::equals).isPresent())
                      .map(section -> section.type() + ":" + section.id())
                      .toList();
              if (!users.isEmpty()) {
                throw new Refused(
                    Message.of(
                        "ha-group.in-use",
                        "HA group '{id}' is used by {resources}: first remove each resource from the group, as with 'ha-manager set {first} --delete group'",
                        id,
                        users,
                        users.getFirst()));
              }
              return config.without(id);
            });
  }

  /** Groups are the legacy mechanism: no new groups are allowed once rules exist. */
  private void refuseOnceThereAreRules(String id, String nodes) throws IOException {
    if (resources.groupsAreRules()) {
      throw new Refused(
          Message.of(
              "ha-group.migrated",
              "the HA groups of this cluster have been migrated to rules: use 'ha-manager rules add node-affinity {id} --resources vm:ID --nodes {nodes}'",
              id,
              nodes));
    }
  }

  private static Section find(SectionConfig config, String id) {
    return config
        .section(id)
        .filter(section -> section.type().equals(TYPE))
        .orElseThrow(() -> ObjectKind.HA_GROUP.missing(id));
  }

  private static Section with(Section section, Map<String, String> properties) {
    Section changed = section;
    for (Map.Entry<String, String> property : properties.entrySet()) {
      changed = changed.with(property.getKey(), property.getValue());
    }
    return changed;
  }

  /** The section, if the manager can read it and its nodes exist. */
  private Section checked(Section section) {
    GroupsFile read = GroupsFile.parse(SectionConfig.empty().with(section).text());
    if (!read.problems().isEmpty()) {
      throw Refused.parameter("nodes", read.problems().getFirst().message());
    }
    for (NodeName node : Lists.nodes(section.get("nodes").orElse("")).keySet()) {
      resources.refuseUnknown(node, "nodes");
    }
    return section;
  }
}
