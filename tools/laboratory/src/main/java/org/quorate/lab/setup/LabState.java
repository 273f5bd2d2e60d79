package org.quorate.lab.setup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.plan.LabPlan;
import org.quorate.lab.plan.Site;
import org.quorate.lab.report.LabFailure;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/** Stores the plan for which the disks in the state directory were created. */
public final class LabState {
  private static final JsonMapper JSON = new JsonMapper();

  private LabState() {}

  /** The plan of the first cluster, if there is a lab. */
  public static Optional<LabPlan> load(LabPaths paths) {
    return load(paths, Site.FIRST);
  }

  /** The plan of that site's cluster, if the lab has it. */
  public static Optional<LabPlan> load(LabPaths paths, Site site) {
    Path file = file(paths, site);
    try {
      return Files.exists(file)
          ? Optional.of(
              new LabPlan(JSON.readValue(Files.readString(file), Stored.class).size(), site))
          : Optional.empty();
    } catch (IOException | JacksonException broken) {
      throw new LabFailure(
          "%s is invalid: create a new lab with './lab up --fresh'.".formatted(file), broken);
    }
  }

  /** The plans of the lab's one or two clusters; a failure with the remedy when there is no lab. */
  public static List<LabPlan> clusters(LabPaths paths) {
    return Stream.concat(Stream.of(require(paths)), load(paths, Site.SECOND).stream()).toList();
  }

  /** The node of either cluster with that name. */
  public static LabNode node(LabPaths paths, String name) {
    return load(paths, Site.SECOND)
        .flatMap(second -> second.find(name))
        .orElseGet(() -> require(paths).node(name));
  }

  /** The plan; a failure with the remedy when there is no lab. */
  public static LabPlan require(LabPaths paths) {
    return load(paths)
        .orElseThrow(() -> new LabFailure("There is no lab yet: create one with './lab up'."));
  }

  /** Stores {@code plan}. */
  public static void save(LabPaths paths, LabPlan plan) throws IOException {
    Files.writeString(
        file(paths, plan.site()), JSON.writeValueAsString(new Stored(plan.size())) + "\n");
  }

  private static Path file(LabPaths paths, Site site) {
    return site == Site.FIRST ? paths.planFile() : paths.secondPlanFile();
  }

  private record Stored(int size) {}
}
