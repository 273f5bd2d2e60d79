package org.quorate.api.hardware;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.quorate.access.acl.RemovedObjects;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Caller;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.NodeForwarder;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Request;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.model.NodeName;
import org.quorate.model.Quoted;
import org.quorate.model.config.MappingFile;
import org.quorate.model.config.MappingFile.Entry;
import org.quorate.model.config.PropertyString;
import org.quorate.model.tree.FileLock;
import org.quorate.model.tree.FileReserve;
import org.quorate.model.tree.TextDigest;
import org.quorate.model.tree.Tree;

/**
 * {@code /cluster/mapping}: names that stand for a device or directory on each node, so that a
 * guest finds its own wherever it starts.
 */
public final class MappingMethods implements MethodSet {
  private static final String[] SEES = {"Mapping.Audit", "Mapping.Use", "Mapping.Modify"};
  private static final Type NAME = Type.matching("[A-Za-z][A-Za-z0-9_-]{1,63}");
  private static final Type NOTES = Type.matching("[^\\p{Cntrl}]{0,4096}");
  private static final String CHECKED = "check-node";

  private final Tree tree;
  private final FileLock lock;
  private final HostDevices devices;
  private final NodeName self;
  private final NodeForwarder others;

  /**
   * @param devices of this node
   */
  public MappingMethods(
      Tree tree, FileLock lock, HostDevices devices, NodeName self, NodeForwarder others) {
    this.tree = tree;
    this.lock = lock;
    this.devices = devices;
    this.self = self;
    this.others = others;
  }

  @Override
  public List<Method> methods() {
    List<Method> methods = new ArrayList<>();
    for (MappingKind kind : MappingKind.values()) {
      methods.addAll(methods(kind));
    }
    return methods;
  }

  private List<Method> methods(MappingKind kind) {
    String all = "/cluster/mapping/" + kind.word();
    String one = all + "/{id}";
    String access = "/mapping/" + kind.word();
    return List.of(
        new Method(
            Verb.GET,
            all,
            "The names for " + kind.things() + " of the nodes.",
            Parameters.builder()
                .optional(CHECKED, Type.NODE, "Also say what this node lacks of them")
                .build(),
            Permission.rows(access + "/{id}", SEES),
            call -> list(kind, call)),
        new Method(
            Verb.POST,
            all,
            "Give " + kind.things() + " of the nodes a name.",
            options(
                    kind,
                    Parameters.builder()
                        .required("id", NAME, "The name")
                        .required("map", Type.LIST, kind.form()))
                .build(),
            Permission.on(access, "Mapping.Modify"),
            call -> create(kind, call)),
        new Method(
            Verb.GET,
            one,
            "What a name stands for on each node.",
            Parameters.none(),
            Permission.anyOn(access + "/{id}", SEES),
            call -> get(kind, call.path("id"))),
        new Method(
            Verb.PUT,
            one,
            "Change what a name stands for.",
            options(kind, Parameters.builder().optional("map", Type.LIST, kind.form()))
                .optional("delete", Type.LIST, "Options to go back to their defaults")
                .optional("digest", Type.text(64), "Only change what the caller has seen")
                .build(),
            Permission.on(access + "/{id}", "Mapping.Modify"),
            call -> change(kind, call)),
        new Method(
            Verb.DELETE,
            one,
            "Forget a name.",
            Parameters.none(),
            Permission.on(access, "Mapping.Modify"),
            call -> delete(kind, call.path("id"))));
  }

  private static Parameters.Builder options(MappingKind kind, Parameters.Builder to) {
    Parameters.Builder all = to.optional("description", NOTES, "What it is for");
    return kind == MappingKind.PCI
        ? all.optional("mdev", Type.BOOLEAN, "The devices can be divided among VMs")
            .optional(
                "live-migration-capable", Type.BOOLEAN, "The devices can move with a running VM")
        : all;
  }

  private static String path(MappingKind kind) {
    return "mapping/" + kind.word() + ".cfg";
  }

  private String text(MappingKind kind) throws IOException {
    return tree.read(path(kind)).orElse("");
  }

  private List<Map<String, Object>> list(MappingKind kind, Call call) throws IOException {
    List<Map<String, Object>> rows = new ArrayList<>();
    Optional<NodeName> checked = call.optional(CHECKED).map(NodeName::new);
    Map<String, Object> lacks = new LinkedHashMap<>();
    if (checked.isPresent() && !checked.get().equals(self)) {
      lacks.putAll(askedFor(kind, checked.get()));
    }
    for (Map.Entry<String, Entry> one : MappingFile.parse(text(kind)).entries().entrySet()) {

      Map<String, Object> row = row(one.getKey(), one.getValue());
      if (checked.isPresent()) {
        Object found =
            checked.get().equals(self)
                ? faults(kind, one.getValue())
                : lacks.getOrDefault(one.getKey(), List.of());
        row.put(kind.faults(), found);
      }
      rows.add(row);
    }
    return rows;
  }

  /** What another node says of its devices, by name. */
  private Map<String, Object> askedFor(MappingKind kind, NodeName node) {
    Map<String, Object> lacks = new LinkedHashMap<>();
    Request same =
        new Request(
            Verb.GET,
            "/cluster/mapping/" + kind.word(),
            Map.of(CHECKED, node.value()),
            Caller.LOCAL_ROOT);
    if (others.ask(node, same) instanceof List<?> rows) {
      for (Object row : rows) {
        if (row instanceof Map<?, ?> known
            && known.get("id") instanceof String id
            && known.get(kind.faults()) instanceof List<?> said) {
          lacks.put(id, said);
        }
      }
    }
    return lacks;
  }

  private List<Map<String, Object>> faults(MappingKind kind, Entry entry) throws IOException {
    List<PropertyString> here = entry.on(self);
    if (here.isEmpty()) {
      return List.of(
          Map.of("severity", "warning", "message", "it has nothing for node '" + self + "'"));
    }
    List<Map<String, Object>> faults = new ArrayList<>();
    for (PropertyString map : here) {
      for (String fault : kind.faults(map, devices)) {
        faults.add(Map.of("severity", "error", "message", fault));
      }
    }
    return faults;
  }

  private static Map<String, Object> row(String id, Entry entry) {
    Map<String, Object> row = new LinkedHashMap<>();
    row.put("id", id);
    entry.properties().forEach((key, value) -> row.put(key, MappingKind.json(key, value)));
    row.putIfAbsent("description", "");
    row.put("map", entry.maps());
    return row;
  }

  private static Entry known(MappingKind kind, MappingFile file, String id) {
    return file.find(id)
        .orElseThrow(
            () ->
                ApiException.failed("no such " + kind.word() + " mapping '" + Quoted.of(id) + "'"));
  }

  private Object get(MappingKind kind, String id) throws IOException {
    String text = text(kind);
    Map<String, Object> row = row(id, known(kind, MappingFile.parse(text), id));
    row.put("digest", TextDigest.of(text));
    return row;
  }

  private void edit(MappingKind kind, Optional<String> seen, UnaryOperator<MappingFile> change) {
    lock.edit(
        path(kind),
        () -> {
          String before = text(kind);
          TextDigest.require(seen, before);
          tree.directories("mapping");
          FileReserve.write(
              tree, path(kind), before, change.apply(MappingFile.parse(before)).text());
        });
  }

  private @Nullable Object create(MappingKind kind, Call call) {
    String id = call.string("id");
    Entry entry = changed(kind, new Entry(List.of(), Map.of()), call);
    edit(
        kind,
        Optional.empty(),
        file -> {
          if (file.find(id).isPresent()) {
            throw ApiException.failed(kind.word() + " mapping '" + id + "' already exists");
          }
          return file.with(id, entry);
        });
    return null;
  }

  private @Nullable Object change(MappingKind kind, Call call) {
    String id = call.path("id");
    edit(
        kind,
        call.optional("digest"),
        file -> file.with(id, changed(kind, known(kind, file, id), call)));
    return null;
  }

  private static Entry changed(MappingKind kind, Entry before, Call call) {
    Map<String, String> properties = new LinkedHashMap<>(before.properties());
    for (String key : List.of("description", "mdev", "live-migration-capable")) {
      call.optional(key).ifPresent(value -> properties.put(key, value));
    }
    properties.values().removeIf(String::isBlank);
    call.list("delete").forEach(properties::remove);
    Optional<String> given = call.optional("map");
    List<String> maps =
        given.isPresent()
            ? Arrays.stream(given.get().split("\0", -1)).filter(map -> !map.isBlank()).toList()
            : before.maps();
    if (maps.isEmpty()) {
      throw ApiException.parameter("map", "name at least one node: " + kind.form());
    }
    maps.forEach(kind::require);
    return new Entry(maps, properties);
  }

  private @Nullable Object delete(MappingKind kind, String id) {
    edit(
        kind,
        Optional.empty(),
        file -> {
          var unused = known(kind, file, id);
          return file.without(id);
        });
    new RemovedObjects(tree, lock).revoke("/mapping/" + kind.word() + "/" + id);
    return null;
  }
}
