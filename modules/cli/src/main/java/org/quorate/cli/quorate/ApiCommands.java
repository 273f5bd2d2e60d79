package org.quorate.cli.quorate;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.quorate.api.host.ProductVersion;
import org.quorate.api.local.CommandSession;
import org.quorate.api.schema.Coverage;
import org.quorate.api.schema.OpenApi;
import org.quorate.cli.schema.Commands;
import org.quorate.cli.schema.Options;
import org.quorate.cli.schema.OutputFormat;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** {@code quorate api}: the table of REST methods, and how it compares. */
final class ApiCommands {
  private static final String MISSING = "--missing";

  private ApiCommands() {}

  static CommandSpec spec(CommandSession session) {
    CommandSpec group =
        Commands.group(
            "api",
            "Describe the REST API.",
            "quorate api schema >quorate.json",
            "quorate api coverage --missing");
    group.addSubcommand("schema", schema(session));
    group.addSubcommand("coverage", coverage(session));
    return group;
  }

  private static CommandSpec schema(CommandSession session) {
    return Commands.command(
        "schema",
        "Print all methods with their parameters and permissions as an OpenAPI 3.1 document (JSON).",
        parsed ->
            OutputFormat.JSON_PRETTY
                .renderer()
                .show(session, OpenApi.of(session.methods(), ProductVersion.VERSION), parsed),
        "quorate api schema | jq '.paths[\"/cluster/resources\"]'");
  }

  private static CommandSpec coverage(CommandSession session) {
    CommandSpec spec =
        Commands.command(
            "coverage",
            "Count the methods and parameters of Proxmox VE 9.2 that are implemented.",
            parsed -> {
              Coverage coverage = Coverage.of(session.methods());
              OutputFormat format = Options.format(parsed).orElse(OutputFormat.TEXT);
              if (format != OutputFormat.TEXT) {
                return format.renderer().show(session, coverage, parsed);
              }
              if (parsed.hasMatchedOption(MISSING)) {
                missing(coverage).forEach(session.out()::println);
                return 0;
              }
              return format.renderer().show(session, rows(coverage), parsed);
            },
            "quorate api coverage",
            "quorate api coverage --missing | grep qemu");
    spec.addOption(
        OptionSpec.builder(MISSING, "-missing")
            .description("List the methods and parameters that are not implemented.")
            .build());
    spec.addOption(Options.outputFormat());
    return spec;
  }

  private static List<Map<String, Object>> rows(Coverage coverage) {
    List<Map<String, Object>> rows = new ArrayList<>();
    for (Coverage.Area area : coverage.areas()) {
      Map<String, Object> row = new LinkedHashMap<>();
      row.put("area", area.name());
      row.put("known", area.known());
      row.put("there", area.whole().size() + area.lacking().size());
      row.put("fully implemented", area.whole().size());
      row.put("reason", area.elsewhere().orElse(""));
      rows.add(row);
    }
    return rows;
  }

  private static List<String> missing(Coverage coverage) {
    List<String> lines = new ArrayList<>();
    for (Coverage.Area area : coverage.areas()) {
      if (area.elsewhere().isEmpty()) {
        area.missing().forEach(lines::add);
        area.lacking()
            .forEach((name, lacking) -> lines.add(name + " lacks " + String.join(", ", lacking)));
      }
    }
    return lines;
  }
}
