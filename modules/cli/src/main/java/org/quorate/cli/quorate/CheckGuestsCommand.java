package org.quorate.cli.quorate;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.quorate.api.Type;
import org.quorate.api.qemu.GuestCheck;
import org.quorate.cli.schema.Commands;
import org.quorate.cli.schema.Options;
import org.quorate.model.InvalidInput;
import org.quorate.model.Quoted;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParseResult;
import tools.jackson.databind.json.JsonMapper;

/** {@code quorate check-guests}: which guests could not start here, or on a release of Debian. */
public final class CheckGuestsCommand {
  public static final String NAME = "check-guests";

  private static final int OBSTACLES = 1;

  private CheckGuestsCommand() {}

  /**
   * @param cwd the caller's working directory
   */
  public static CommandSpec spec(Supplier<PrintStream> out, Supplier<Path> cwd) {
    CommandSpec command =
        Commands.command(
            NAME,
            "Check the guest configurations in /etc/pve, or in a copy of it, and show which"
                + " guests cannot start and why. Exits with 1 if a guest cannot start.",
            parsed -> run(parsed, out.get(), cwd.get()),
            "quorate check-guests",
            "quorate check-guests /root/pve-copy --release 13",
            "quorate check-guests --output-format json");
    command.addPositional(
        PositionalParamSpec.builder()
            .index("0")
            .arity("0..1")
            .paramLabel("<directory>")
            .type(String.class)
            .description("A copy of /etc/pve, or VMID.conf files (default: /etc/pve).")
            .build());
    command.addOption(
        Options.option(
            "release",
            Type.oneOf("12", "13", "bookworm", "trixie"),
            "Check against this Debian release instead of this host"));
    command.addOption(
        Options.option(
            "output-format", Type.oneOf("text", "json", "json-pretty"), "The output format"));
    return command;
  }

  private static int run(ParseResult parsed, PrintStream out, Path cwd)
      throws IOException, InterruptedException {
    Path directory = cwd.resolve(parsed.<String>matchedPositionalValue(0, "/etc/pve"));
    Optional<String> release =
        Optional.of(parsed.<String>matchedOptionValue("--release", "")).filter(r -> !r.isEmpty());
    List<GuestCheck> guests = GuestCheck.of(directory, release);
    long blocked = guests.stream().filter(guest -> !guest.obstacles().isEmpty()).count();
    String format = parsed.matchedOptionValue("--output-format", "text");
    switch (format) {
      case "json" -> out.println(JsonMapper.shared().writeValueAsString(guests));
      case "json-pretty" ->
          out.println(
              JsonMapper.shared().writerWithDefaultPrettyPrinter().writeValueAsString(guests));
      case "text" -> {
        show(guests, out);
        out.println(
            "%d of %d guests cannot start on %s. Not checked: storages, mapped devices, 'args'%s."
                .formatted(
                    blocked,
                    guests.size(),
                    release.map(name -> "Debian " + name).orElse("this host"),
                    release.isPresent() ? ", and the hosts' CPUs, devices and bridges" : ""));
      }
      default ->
          throw new InvalidInput(
              "unknown output format '" + Quoted.of(format) + "': use text, json or json-pretty");
    }
    return blocked == 0 ? 0 : OBSTACLES;
  }

  private static void show(List<GuestCheck> guests, PrintStream out) {
    String row = "%10s %-24s %-9s %s";
    out.println(row.formatted("VMID", "NAME", "LAYOUT", "RESULT"));
    for (GuestCheck guest : guests) {
      String result = guest.obstacles().isEmpty() ? "ok" : "cannot start";
      out.println(row.formatted(guest.vmid(), Quoted.of(guest.name()), guest.layout(), result));
      guest.obstacles().forEach(obstacle -> out.println(" ".repeat(11) + obstacle));
    }
  }
}
