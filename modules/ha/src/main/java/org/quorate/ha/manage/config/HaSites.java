package org.quorate.ha.manage.config;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ObjectKind;
import org.quorate.model.Refused;
import org.quorate.model.config.FileNotice;
import org.quorate.model.config.Sites;

/** Lets administrators read and edit the sites file. */
public final class HaSites {
  private final HaResources resources;

  /** A site with its comma-separated nodes, or else an invalid part of the file. */
  public record HaSiteRow(
      @Nullable String site, @Nullable String nodes, @Nullable Message problem) {}

  public HaSites(HaResources resources) {
    this.resources = resources;
  }

  public List<HaSiteRow> list() throws IOException {
    Sites sites = Sites.parse(resources.files().tree().read(Sites.PATH).orElse(""));
    List<HaSiteRow> rows = new ArrayList<>();
    sites
        .all()
        .forEach((site, nodes) -> {
          String names = nodes.stream().map(NodeName::value).collect(Collectors.joining(","));
          rows.add(new HaSiteRow(site, names, null));
        });
    for (FileNotice problem : sites.problems()) {
      rows.add(new HaSiteRow(null, null, problem.located()));
    }
    return rows;
  }

  public void add(String site, List<String> nodes) {
    put(site, nodes, true);
  }

  public void change(String site, List<String> nodes) {
    put(site, nodes, false);
  }

  private void put(String site, List<String> names, boolean fresh) {
    Set<NodeName> members = resources.members();
    SortedSet<NodeName> nodes = new TreeSet<>();
    for (String name : names) {
      NodeName node = new NodeName(name);
      if (!members.contains(node)) {
        throw new InvalidInput(
            Message.of("ha.unknown-node", "node '{node}' is not in this cluster", name));
      }
      nodes.add(node);
    }
    if (NodeName.of(site).filter(members::contains).isPresent()) {
      throw new InvalidInput(
          Message.of(
              "ha.site-is-node",
              "'{site}' is a node name: choose another name for the site",
              site));
    }
    resources
        .edits()
        .sites(sites -> {
          if (sites.has(site) == fresh) {
            throw new Refused(
                fresh
                    ? Message.of(
                        "ha.site-exists",
                        "site '{site}' already exists: change it with 'ha-manager site set'",
                        site)
                    : Message.of("ha.unknown-site", "site '{site}' does not exist", site));
          }
          return sites.with(site, nodes);
        });
  }

  public void remove(String site) {
    resources
        .edits()
        .sites(sites -> {
          if (!sites.has(site)) {
            throw ObjectKind.SITE.missing(site);
          }
          return sites.without(site);
        });
  }
}
