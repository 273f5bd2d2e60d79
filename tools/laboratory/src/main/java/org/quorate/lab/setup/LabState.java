package org.quorate.lab.setup;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Optional;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.plan.LabPlan;
import org.quorate.lab.report.LabFailure;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/** Stores the plan for which the disks in the state directory were created. */
public final class LabState {
  private static final JsonMapper JSON = new JsonMapper();

  private LabState() {}

  /** The plan, if there is a lab. */
  public static Optional<LabPlan> load(LabPaths paths) {
    try {
      return Files.exists(paths.planFile())
          ? Optional.of(JSON.readValue(Files.readString(paths.planFile()), LabPlan.class))
          : Optional.empty();
    } catch (IOException | JacksonException broken) {
      throw new LabFailure(
          "%s is invalid: create a new lab with './lab up --fresh'.".formatted(paths.planFile()),
          broken);
    }
  }

  /** The plan; a failure with the remedy when there is no lab. */
  public static LabPlan require(LabPaths paths) {
    return load(paths)
        .orElseThrow(() -> new LabFailure("There is no lab yet: create one with './lab up'."));
  }

  /** Stores {@code plan}. */
  public static void save(LabPaths paths, LabPlan plan) throws IOException {
    Files.writeString(paths.planFile(), JSON.writeValueAsString(plan) + "\n");
  }
}
