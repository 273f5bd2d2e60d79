package org.quorate.api.ha;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.config.FileNotice;
import org.quorate.model.config.Sites;

/** {@code /cluster/ha/quorate/sites}: which nodes stand together. */
public final class HaSiteMethods implements MethodSet {
  private static final String SITES = "/quorate/sites";
  private static final String SITE = SITES + "/{site}";
  private static final int NAME_MAX = 63;

  private final HaResources resources;
  private final ClusterView cluster;

  public HaSiteMethods(HaResources resources, ClusterView cluster) {
    this.resources = resources;
    this.cluster = cluster;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        HaMethod.read(
            SITES,
            "The sites with their nodes, and what of their file has no effect.",
            Parameters.none(),
            call -> list()),
        HaMethod.write(
            Verb.POST,
            SITES,
            "Say which nodes stand at a new site.",
            Parameters.builder()
                .required("site", Type.text(NAME_MAX), "The site's name")
                .required("nodes", Type.LIST, "Its nodes")
                .build(),
            call -> put(call.string("site"), call, true)),
        HaMethod.write(
            Verb.PUT,
            SITE,
            "Say anew which nodes stand at a site.",
            Parameters.builder().required("nodes", Type.LIST, "Its nodes").build(),
            call -> put(call.path("site"), call, false)),
        HaMethod.write(
            Verb.DELETE, SITE, "Forget a site; its nodes stay.", Parameters.none(), this::remove));
  }

  private List<Map<String, Object>> list() throws IOException {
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

  private @Nullable Object put(String site, Call call, boolean fresh) {
    SortedSet<NodeName> nodes = new TreeSet<>();
    for (String name : call.list("nodes")) {
      NodeName node = new NodeName(name);
      if (cluster.info().node(node).isEmpty()) {
        throw new InvalidInput("there is no node '" + name + "' in this cluster");
      }
      nodes.add(node);
    }
    if (NodeName.of(site).flatMap(cluster.info()::node).isPresent()) {
      throw new InvalidInput("'" + site + "' is a node: give the site another name");
    }
    resources
        .edits()
        .sites(
            sites -> {
              if (sites.has(site) == fresh) {
                throw ApiException.failed(
                    fresh
                        ? "there is a site '" + site + "' already: 'ha-manager site set' changes it"
                        : "there is no site '" + site + "'");
              }
              return sites.with(site, nodes);
            });
    return null;
  }

  private @Nullable Object remove(Call call) {
    String site = call.path("site");
    resources
        .edits()
        .sites(
            sites -> {
              if (!sites.has(site)) {
                throw ApiException.failed("there is no site '" + site + "'");
              }
              return sites.without(site);
            });
    return null;
  }
}
