package org.quorate.simulator;

import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.quorate.simulator.placement.RuleCases;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command {@code simulate rules}, which compares HA rules with recorded rule sets. */
@Command(
    name = "rules",
    description = "Compares the evaluation of HA rules with rule sets recorded from Proxmox VE.",
    footer = {
      "",
      "DIR contains *.json files, each with one case or a list of cases: rules and nodes, with",
      "the dropped rules, the implied rules and the constraints on each service; or",
      "services, with those that are migrated together.",
      "Exit 0: everything agrees; 1: something differs; 2: DIR cannot be used.",
      "",
      "Examples:",
      "  ./quorate simulate rules",
      "  ./quorate simulate rules /srv/recorded-rules"
    },
    mixinStandardHelpOptions = true)
final class CompareRules implements Callable<Integer> {
  @Spec CommandSpec spec = CommandSpec.create();

  @Parameters(
      paramLabel = "DIR",
      arity = "0..1",
      description = "the cases (default: ../shared/rules-tests beside the repository)")
  @Nullable Path directory;

  @Override
  public Integer call() {
    return Agreements.print(
        spec, "rule cases", Agreements.path(directory, "rules-tests"), RuleCases::compare);
  }
}
