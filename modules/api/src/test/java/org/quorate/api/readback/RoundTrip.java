package org.quorate.api.readback;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.quorate.api.ApiException;
import org.quorate.api.Parameters;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.readback.WrittenObject.Address;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Writes each field of one object, reads it from every method, clears it and reads it again. */
final class RoundTrip {
  /** Has what the file formats must encode, and text that looks encoded. */
  private static final String TEXT = "Zürich: 100% of a%20b, %3A #1";

  private static final Set<String> FREE_TEXT =
      Set.of("comment", "comments", "description", "notes");

  private final ConfiguredNode node;
  private final WrittenObject object;
  private final List<String> faults = new ArrayList<>();

  RoundTrip(ConfiguredNode node, WrittenObject object) {
    this.node = node;
    this.object = object;
  }

  /** The fields of an object with their samples: the listed ones, and those that a type implies. */
  static Map<String, String> fields(WrittenObject object, Parameters schema) {
    Map<String, String> fields = new LinkedHashMap<>();
    List<String> only = object.list("only");
    for (Parameters.Declared one : schema.declared()) {
      if (isField(schema, one)
          && !object.list("not").contains(one.name())
          && (only.isEmpty() || only.stream().anyMatch(one.name()::matches))) {
        sample(one).ifPresent(value -> fields.put(one.name(), value));
      }
    }
    fields.putAll(object.values("set"));
    return fields;
  }

  static boolean isField(Parameters schema, Parameters.Declared one) {
    return !(one.type() instanceof Type.NotHere)
        && !schema.noEffect().containsKey(one.name())
        && !Set.of(
                "delete",
                "digest",
                "type",
                "append",
                "revert",
                "force",
                "skiplock",
                "background_delay")
            .contains(one.name());
  }

  private static Optional<String> sample(Parameters.Declared one) {
    return switch (one.type()) {
      case Type.Bool() -> Optional.of("1");
      case Type.Whole(long min, long max) ->
          Optional.of(Long.toString(Math.min(max, Math.max(2, min + 1))));
      case Type.Real() -> Optional.of("1.5");
      case Type.OneOf(List<String> values) -> Optional.of(values.getLast());
      default -> FREE_TEXT.contains(one.name()) ? Optional.of(TEXT) : Optional.empty();
    };
  }

  /** Runs everything, and returns what went wrong. */
  List<String> faults() {
    object
        .addresses("first")
        .forEach(first -> node.call(Verb.POST, first.path(), first.parameters()));
    Optional<Address> update = object.address("update");
    Optional<Address> create = object.address("create");
    if (update.isEmpty()) {
      createWithValues(create.orElseThrow());
      return faults;
    }
    Map<String, String> fields = fields(object, schema(Verb.PUT, update.get()));
    create.ifPresent(address -> createWithEmptyValues(address, fields.keySet()));
    fields.forEach((field, value) -> {
      try {
        writeAndClear(update.get(), field, value);
      } catch (ApiException refused) {
        faults.add(field + ": " + refused.getMessage() + " " + refused.errors());
      }
    });
    if (create.isPresent()) {
      Address item = object.address("delete").orElse(new Address(update.get().path(), Map.of()));
      node.call(Verb.DELETE, item.path(), item.parameters());
      createWithValues(create.get());
    }
    return faults;
  }

  private Parameters schema(Verb verb, Address address) {
    return node.table.find(verb, address.path()).method().parameters();
  }

  private void createWithEmptyValues(Address create, Set<String> fields) {
    Map<String, String> parameters = new LinkedHashMap<>(create.parameters());
    schema(Verb.POST, create).declared().stream()
        .map(Parameters.Declared::name)
        .filter(fields::contains)
        .forEach(field -> parameters.putIfAbsent(field, ""));
    node.call(Verb.POST, create.path(), parameters);
  }

  private void createWithValues(Address create) {
    Map<String, String> parameters = new LinkedHashMap<>(create.parameters());
    Map<String, String> texts = fields(object, schema(Verb.POST, create));
    if (object.address("update").isPresent()) {
      texts.keySet().removeIf(field -> !FREE_TEXT.contains(field) && !field.equals("tags"));
    }
    parameters.putAll(texts);
    node.call(Verb.POST, create.path(), parameters);
    texts.forEach(
        (field, value) -> requireShown("after the creation", field, expected(field, value)));
  }

  private String expected(String field, String value) {
    return node.expanded(object.values("shown").getOrDefault(field, value));
  }

  private void writeAndClear(Address update, String field, String value) {
    String before = text(views().getFirst().row().path(field));
    put(update, field, value);
    requireShown("after the update", field, expected(field, value));
    if (object.list("needed").contains(field)) {
      try {
        put(update, field, "");
        faults.add(field + ": an empty value was accepted");
      } catch (ApiException refused) {
        requireShown("after the refusal", field, expected(field, value));
      }
      put(update, field, before);
    } else {
      put(update, field, "");
      requireShown("after clearing", field, object.values("cleared").getOrDefault(field, before));
      put(update, field, ""); // clients send it with every update
    }
  }

  private void put(Address update, String field, String value) {
    Map<String, String> parameters = new LinkedHashMap<>(update.parameters());
    parameters.put(field, value);
    node.call(Verb.PUT, update.path(), parameters);
  }

  /**
   * What one method shows of the object.
   *
   * @param complete it must show every field
   */
  private record View(String path, JsonNode row, boolean complete) {}

  private void requireShown(String when, String field, String expected) {
    List<View> views = views();
    JsonNode first = views.getFirst().row().path(field);
    if (!text(first).equals(expected)) {
      faults.add("%s %s: expected '%s', got %s".formatted(field, when, expected, first));
    }
    for (View view : views) {
      JsonNode shown = view.row().path(field);
      boolean due =
          view.complete()
              || field.equals("tags")
              || !shown.isMissingNode() && !text(first).isEmpty();
      boolean same =
          text(shown).equals(text(first))
              && (!view.complete() || text(first).isEmpty() || shown.equals(first));
      if (due && !same && (view.complete() || !object.list("measured").contains(field))) {
        faults.add("%s %s: %s shows %s, not %s".formatted(field, when, view.path(), shown, first));
      }
    }
  }

  private List<View> views() {
    List<View> views = new ArrayList<>();
    for (String keyword : List.of("read", "summary")) {
      for (Address address : object.addresses(keyword)) {
        views.add(new View(address.path(), row(address), keyword.equals("read")));
      }
    }
    return views;
  }

  private JsonNode row(Address address) {
    JsonNode answer = node.get(address.path());
    if (address.path().endsWith("/pending")) {
      var row = JsonMapper.shared().createObjectNode();
      answer.forEach(one -> row.set(one.path("key").asString(), one.path("value")));
      return row;
    }
    if (address.parameters().isEmpty()) {
      return answer;
    }
    var id = address.parameters().entrySet().iterator().next();
    return answer.findParents(id.getKey()).stream()
        .filter(row -> text(row.path(id.getKey())).equals(id.getValue()))
        .findFirst()
        .orElseThrow(() -> new AssertionError(address + " is not in " + answer));
  }

  /** A value as a client would send it. Notes are stored as lines, so they end with a newline. */
  private static String text(JsonNode value) {
    if (value.isArray()) {
      return value.valueStream().map(RoundTrip::text).collect(Collectors.joining(","));
    }
    if (value.isObject()) {
      return value
          .propertyStream()
          .map(part -> part.getKey() + "=" + text(part.getValue()))
          .collect(Collectors.joining(","));
    }
    return value.asString("").replaceFirst("\n\\z", "");
  }
}
