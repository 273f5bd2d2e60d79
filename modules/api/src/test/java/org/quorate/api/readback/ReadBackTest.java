package org.quorate.api.readback;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.quorate.api.Method;
import org.quorate.api.MethodTable;
import org.quorate.api.Verb;
import org.quorate.api.daemon.ApiDaemon;
import org.quorate.api.daemon.ApiSettings;
import org.quorate.model.NodeName;

/** What is written comes back from every method, and an empty value clears it, for every object. */
class ReadBackTest {
  @TempDir private Path directory;

  static List<WrittenObject> objects() throws IOException {
    return WrittenObject.all();
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("objects")
  void everyFieldComesBackAndIsCleared(WrittenObject object) throws IOException {
    try (ConfiguredNode node = new ConfiguredNode(directory)) {
      List<String> faults = new RoundTrip(node, object).faults();
      assertThat(String.join("\n", faults)).as("%s", object).isEmpty();
    }
  }

  /** A new POST or PUT method, or a new field, needs a line in objects.txt or in exceptions.txt. */
  @Test
  void everyWritingMethodAndEveryFieldIsCovered() throws IOException {
    List<Method> methods = methodsOfTheDaemon();
    Set<String> covered = new HashSet<>();
    for (WrittenObject object : WrittenObject.all()) {
      object
          .address("create")
          .ifPresent(create ->
              covered.add(name(MethodTable.find(methods, Verb.POST, create.path()).method())));
      for (WrittenObject.Address update : object.addresses("update")) {
        Method method = MethodTable.find(methods, Verb.PUT, update.path()).method();
        covered.add(name(method));
        RoundTrip.fields(object, method.parameters())
            .keySet()
            .forEach(field -> covered.add(name(method) + " " + field));
      }
    }
    Set<String> missing = new TreeSet<>();
    for (Method method : methods) {
      if (method.verb() == Verb.PUT && covered.contains(name(method))) {
        method.parameters().declared().stream()
            .filter(one -> RoundTrip.isField(method.parameters(), one))
            .filter(one -> !method.path().contains("{" + one.name() + "}"))
            .forEach(one -> missing.add(name(method) + " " + one.name()));
      } else if (method.verb() == Verb.PUT || method.verb() == Verb.POST) {
        missing.add(name(method));
      }
    }
    missing.removeAll(covered);
    List<String> exceptions = new ArrayList<>();
    for (List<String> line : WrittenObject.words(WrittenObject.resource("exceptions.txt"))) {
      if (line.size() == 1) {
        exceptions.add(line.getFirst());
      }
      line.stream().skip(1).forEach(field -> exceptions.add(line.getFirst() + " " + field));
    }
    assertThat(exceptions).as("lines of exceptions.txt that are obsolete").isSubsetOf(missing);
    exceptions.forEach(missing::remove);
    assertThat(String.join("\n", missing))
        .as("add these to objects.txt, or with a reason to exceptions.txt")
        .isEmpty();
  }

  private static String name(Method method) {
    return method.verb() + " " + method.path();
  }

  private List<Method> methodsOfTheDaemon() throws IOException {
    ApiSettings settings =
        new ApiSettings(
            new NodeName("node1"),
            "127.0.0.1",
            0,
            Files.createDirectories(directory.resolve("pve")),
            directory.resolve("clusterfs.sock"),
            directory.resolve("api.sock"),
            directory.resolve("run"),
            directory.resolve("tasks"),
            directory.resolve("state"),
            directory.resolve("pam.d"),
            "quorate");
    try (ApiDaemon daemon = new ApiDaemon(settings)) {
      return daemon.methods();
    }
  }
}
