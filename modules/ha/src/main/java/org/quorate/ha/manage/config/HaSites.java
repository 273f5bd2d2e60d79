package org.quorate.ha.manage.config;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.config.FileNotice;
import org.quorate.model.config.Sites;

/** The sites file as administrators read and change it. */
public final class HaSites {
  private final HaResources resources;

  public HaSites(HaResources resources) {
    this.resources = resources;
  }

  public List<Map<String, Object>> list() throws IOException {
    Sites sites = Sites.parse(resources.files().tree().read(Sites.PATH).orElse(""));
    List<Map<String, Object>> rows = new ArrayList<>();
    sites
        .all()
        .forEach(
            (site, nodes) -> {
              Map<String, Object> row = new LinkedHashMap<>();
              row.put("site", site);
              row.put(
                  "nodes", nodes.stream().map(NodeName::value).collect(Collectors.joining(",")));
              rows.add(row);
            });
    for (FileNotice problem : sites.problems()) {
      rows.add(Map.of("problem", problem.toString()));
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
        throw new InvalidInput("there is no node '" + name + "' in this cluster");
      }
      nodes.add(node);
    }
    if (NodeName.of(site).filter(members::contains).isPresent()) {
      throw new InvalidInput("'" + site + "' is a node: give the site another name");
    }
    resources
        .edits()
        .sites(
            sites -> {
              if (sites.has(site) == fresh) {
                throw new Refused(
                    fresh
                        ? "there is a site '" + site + "' already: 'ha-manager site set' changes it"
                        : "there is no site '" + site + "'");
              }
              return sites.with(site, nodes);
            });
  }

  public void remove(String site) {
    resources
        .edits()
        .sites(
            sites -> {
              if (!sites.has(site)) {
                throw new Refused("there is no site '" + site + "'");
              }
              return sites.without(site);
            });
  }
}
