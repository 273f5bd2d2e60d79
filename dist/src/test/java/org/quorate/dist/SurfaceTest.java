package org.quorate.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.dist.ProductClasses.module;
import static org.quorate.dist.ProductClasses.topLevel;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a module offers to the others, and who may hold the objects that reach everything. */
class SurfaceTest {
  /**
   * The same thing at both ends of quorate-clusterfs's socket, whose client shares no class with
   * it.
   */
  private static final Set<String> BOTH_ENDS =
      Set.of("ClusterInfo", "ClusterNode", "Durability", "LockHolder", "LogEntry");

  private static final String HEADER =
      "# The classes that other modules may use; see SurfaceTest.\n";

  /** Run with {@code -Dsurface.rewrite=true} to write the files, and review the difference. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "model",
        "linux",
        "tree",
        "containment",
        "blocks",
        "guest",
        "vm",
        "container",
        "migration",
        "backup",
        "offsite"
      })
  void otherModulesUseExactlyTheListedClasses(String module) throws IOException {
    SortedMap<String, SortedSet<String>> used = new TreeMap<>();
    ProductClasses.installed()
        .filter(type -> !module(type).equals(module))
        .flatMap(SurfaceTest::used)
        .filter(type -> module(type).equals(module))
        .forEach(type ->
            used.computeIfAbsent(
                    type.getPackageName().substring("org.quorate.".length()), _ -> new TreeSet<>())
                .add(type.getSimpleName()));
    List<String> lines =
        used.entrySet().stream()
            .flatMap(one -> one.getValue().stream().map(name -> one.getKey() + "." + name))
            .toList();
    Path file = Path.of("../modules", module, "surface.txt");
    if (Boolean.getBoolean("surface.rewrite")) {
      Files.writeString(file, HEADER + String.join("\n", lines) + "\n");
    }
    assertThat(Files.readAllLines(file).stream().filter(line -> !line.startsWith("#")))
        .as("%s: prefer a class that is listed, and remove one that no other module uses", file)
        .containsExactlyInAnyOrderElementsOf(lines);
  }

  private static Stream<JavaClass> used(JavaClass type) {
    return type.getDirectDependenciesFromSelf().stream()
        .map(Dependency::getTargetClass)
        .map(JavaClass::getBaseComponentType)
        .filter(target -> target.getPackageName().startsWith("org.quorate."))
        .map(ProductClasses::topLevel);
  }

  @Test
  void noTwoPublicClassesShareAName() {
    Map<String, List<String>> byName =
        ProductClasses.installed()
            .filter(
                type -> type.isTopLevelClass() && type.getModifiers().contains(JavaModifier.PUBLIC))
            .collect(
                Collectors.groupingBy(
                    JavaClass::getSimpleName,
                    Collectors.mapping(JavaClass::getName, Collectors.toList())));
    byName.values().removeIf(names -> names.size() == 1);
    assertThat(byName).containsOnlyKeys(BOTH_ENDS);
  }

  /** Any other class takes the few objects that it needs. */
  @Test
  void onlyWiringAndItsDriversHoldAWiring() {
    assertThat(
            ProductClasses.installed()
                .filter(type -> used(type).anyMatch(SurfaceTest::isWiring))
                .map(type -> topLevel(type))
                .filter(type -> !isWiring(type))
                .map(JavaClass::getSimpleName)
                .distinct())
        .containsExactlyInAnyOrder("ApiDaemon", "LxcDriver", "QemuDriver", "StartRehearsal");
  }

  private static boolean isWiring(JavaClass type) {
    return type.getSimpleName().endsWith("Wiring");
  }

  @Test
  void onlyLibcLooksUpTheFunctionsOfTheCLibrary() {
    assertThat(
            ProductClasses.callers(
                ProductClasses.installed().filter(type -> !module(type).equals("clusterfs")),
                "java.lang.foreign.Linker.defaultLookup"::equals))
        .containsExactly("Libc");
  }
}
