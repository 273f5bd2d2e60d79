package org.quorate.api.readback;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.quorate.api.ApiException;
import org.quorate.api.SpecifiedDefaults;
import org.quorate.api.Verb;

/** Every object can be created and changed by a client that sends all parameters' defaults. */
class DefaultValuesTest {
  /**
   * For these objects the default is a real change: a privileged container, a job without guests.
   */
  private static final List<String> CHANGES = List.of("unprivileged", "all");

  @TempDir private Path directory;

  private final List<String> refused = new ArrayList<>();

  static List<WrittenObject> objects() throws IOException {
    return WrittenObject.all();
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("objects")
  void theHandlersAcceptEveryDefault(WrittenObject object) throws IOException {
    SpecifiedDefaults defaults = new SpecifiedDefaults();
    try (ConfiguredNode node = new ConfiguredNode(directory)) {
      object
          .addresses("first")
          .forEach(first -> node.call(Verb.POST, first.path(), first.parameters()));
      for (WrittenObject.Address create : object.addresses("create")) {
        send(
            node,
            Verb.POST,
            create,
            defaults.of(node.table.find(Verb.POST, create.path()).method()));
      }
      for (WrittenObject.Address update : object.addresses("update")) {
        defaults
            .of(node.table.find(Verb.PUT, update.path()).method())
            .forEach((name, value) -> send(node, Verb.PUT, update, Map.of(name, value)));
      }
    }
    assertThat(refused).as("%s", object).isEmpty();
  }

  private void send(
      ConfiguredNode node, Verb verb, WrittenObject.Address address, Map<String, String> defaults) {
    Map<String, String> given = new HashMap<>(defaults);
    if (verb == Verb.PUT) {
      given.keySet().removeAll(CHANGES);
      if (given.isEmpty()) {
        return;
      }
    }
    given.putAll(address.parameters());
    try {
      node.call(verb, address.path(), given);

    } catch (ApiException error) {
      refused.add(
          verb
              + " "
              + (defaults.size() == 1 ? defaults : "")
              + ": "
              + error.sentence()
              + " "
              + error.errors());
    }
  }
}
