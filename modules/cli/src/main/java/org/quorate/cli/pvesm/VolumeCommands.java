package org.quorate.cli.pvesm;

import java.util.Map;
import java.util.Objects;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.local.CommandSession;
import org.quorate.api.storage.StorageVolume;
import org.quorate.cli.schema.Commands;
import org.quorate.cli.schema.Options;
import org.quorate.cli.schema.TaskFollower;
import org.quorate.cli.schema.Unsupported;
import org.quorate.model.InvalidInput;
import org.quorate.model.Quoted;
import org.quorate.model.json.JsonData;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** Commands on one volume, whose name begins with its storage's. */
final class VolumeCommands {
  private static final String ALWAYS_WAITS = "the command always waits for the removal";

  private VolumeCommands() {}

  static CommandSpec free(CommandSession session) {
    CommandSpec spec =
        command(
            "free",
            "Remove a volume.",
            parsed -> {
              String url = url(session, volume(parsed));
              String force = parsed.matchedOptionValue("--force", "");
              Map<String, String> options = force.isEmpty() ? Map.of() : Map.of("force", force);
              if (parsed.hasMatchedOption("delay")) {
                Unsupported.warn(session, "delay", ALWAYS_WAITS);
              }
              return TaskFollower.show(session, session.calls().call(Verb.DELETE, url, options));
            },
            "pvesm free local:100/vm-100-disk-1.raw");
    spec.addOption(
        OptionSpec.builder("--force", "-force")
            .type(String.class)
            .arity("0..1")
            .fallbackValue("1")
            .paramLabel("<boolean>")
            .description("Also allow removing a stale copy of another node's local disk")
            .build());
    spec.addOption(Options.option("delay", Type.integer(1, 30), "Has no effect: " + ALWAYS_WAITS));
    spec.addOption(
        Options.option("storage", Type.STORAGE, "The storage, if the volume is named without it"));
    return spec;
  }

  private static String volume(ParseResult parsed) {
    String volume = parsed.matchedPositionalValue(0, "");
    String storage = parsed.matchedOptionValue("--storage", "");
    if (storage.isEmpty() || volume.startsWith(storage + ":")) {
      return volume;
    }
    if (volume.matches("[^/]*:.*")) {
      throw new InvalidInput(
          "volume '%s' is not on storage '%s': omit --storage"
              .formatted(Quoted.of(volume), Quoted.of(storage)));
    }
    return Options.checked("storage", Type.STORAGE, storage) + ":" + volume;
  }

  static CommandSpec path(CommandSession session) {
    return command(
        "path",
        "Show the path of a volume on this node.",
        parsed -> {
          session.out().println(path(session, parsed.matchedPositionalValue(0, "")));
          return 0;
        },
        "pvesm path local:iso/debian-12.iso");
  }

  private static CommandSpec command(
      String name, String description, Commands.Action action, String example) {
    CommandSpec spec = Commands.command(name, description, action, example);
    spec.addPositional(Options.argument(0, "volume", "STORAGE:NAME"));
    return spec;
  }

  /** The volume's path in the API. */
  static String url(CommandSession session, String volume) {
    int colon = volume.indexOf(':');
    if (colon < 1 || volume.chars().anyMatch(c -> c <= ' ' || c == '?' || c == '%' || c == '#')) {
      throw new InvalidInput(
          "'" + Quoted.of(volume) + "' is not a volume: use STORAGE:NAME, see 'pvesm list'");
    }
    return "/nodes/"
        + session.node()
        + "/storage/"
        + volume.substring(0, colon)
        + "/content/"
        + volume;
  }

  static String path(CommandSession session, String volume) {
    return Objects.toString(read(session, volume).path(), "");
  }

  static StorageVolume read(CommandSession session, String volume) {
    return JsonData.read(
        session.calls().call(Verb.GET, url(session, volume), Map.of()), StorageVolume.class);
  }
}
