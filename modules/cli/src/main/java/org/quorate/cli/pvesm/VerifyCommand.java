package org.quorate.cli.pvesm;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.quorate.api.ApiException;
import org.quorate.api.Verb;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.schema.Commands;
import org.quorate.cli.schema.Options;
import org.quorate.cli.schema.OutputFormat;
import org.quorate.cli.schema.TaskFollower;
import org.quorate.model.Upid;
import org.quorate.model.io.ErrorText;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/**
 * {@code pvesm verify} and {@code verify-backup}: the exit code distinguishes a verified backup
 * from an unverifiable one.
 */
final class VerifyCommand {
  /** Wrong arguments are reported as every command reports them. */
  private static final int BAD_REQUEST = 400;

  private enum Result {
    VERIFIED("verified", 0),
    UNVERIFIED("unverified", 3),
    FAILED("failed", 1);

    final String word;
    final int exitCode;

    Result(String word, int exitCode) {
      this.word = word;
      this.exitCode = exitCode;
    }

    static Result of(String taskStatus) {
      if (taskStatus.equals("OK")) {
        return VERIFIED;
      }
      return taskStatus.startsWith("WARNINGS:") ? UNVERIFIED : FAILED;
    }
  }

  private VerifyCommand() {}

  static CommandSpec spec(CommandSession session) {
    CommandSpec spec =
        Commands.command(
            "verify-backup",
            "Verify a backup against its digests. Exit code 0: verified; 1: damaged or"
                + " unreadable; 3: no digests, not verified.",
            parsed -> run(session, parsed, false),
            "pvesm verify-backup local:backup/vzdump-qemu-100-2026_12_19-18_00_00.tar",
            "pvesm verify-backup /mnt/usb/vzdump-qemu-100-2026_12_19-18_00_00.tar --output-format json");
    spec.addPositional(
        Options.argument(
            0, "archive", "The backup: a volume ID (STORAGE:backup/NAME) or a file path"));
    spec.addOption(Options.outputFormat());
    return spec;
  }

  static CommandSpec withDatastores(CommandSession session) {
    CommandSpec spec =
        Commands.command(
            "verify",
            "Verify a datastore or one backup. Exit code 0: verified; 1: damaged or unreadable; 3: not fully verified, or suspect.",
            parsed -> run(session, parsed, true),
            "pvesm verify backups",
            "pvesm verify backups:backup/vm/100/2026-12-19T18:00:00Z");
    spec.addPositional(Options.argument(0, "storage", "A datastore's ID, or a backup's volume ID"));
    spec.addOption(Options.outputFormat());
    return spec;
  }

  /**
   * @param datastores whether a plain name is a storage instead of a file
   */
  private static int run(CommandSession session, ParseResult parsed, boolean datastores)
      throws Exception {
    String archive = parsed.matchedPositionalValue(0, "");
    Optional<OutputFormat> format = Options.format(parsed);
    boolean whole = datastores && archive.matches("[\\w.-]+");
    Map<String, Object> answer =
        new LinkedHashMap<>(Map.of(whole ? "storage" : "archive", archive));
    String status;
    try {
      Upid task = whole ? startAll(session, archive) : start(session, archive);
      answer.put("upid", task.toString());
      status = TaskFollower.await(session, task, format.isEmpty() ? session.out() : session.err());
    } catch (ApiException refused) {
      status = ErrorText.describe(refused);
      if (refused.status() == BAD_REQUEST) {
        throw refused;
      }
    }
    Result result = Result.of(status);
    answer.put("result", result.word);
    if (result == Result.FAILED) {
      answer.put("error", status);
      session.err().println(status);
    }
    if (format.isPresent()) {
      var shown = format.get().renderer().show(session, answer, parsed);
    }
    return result.exitCode;
  }

  private static Upid start(CommandSession session, String archive) {
    String path = "/nodes/" + session.node();
    Map<String, String> parameters;
    if (archive.matches("[^/:]+:.*")) {
      path += "/storage/" + archive.substring(0, archive.indexOf(':'));
      parameters = Map.of("volume", archive);
    } else {
      parameters = Map.of("file", session.cwd().resolve(archive).normalize().toString());
    }
    return Upid.parse(
        String.valueOf(
            session.calls().call(Verb.POST, path + "/quorate/verify-backup", parameters)));
  }

  private static Upid startAll(CommandSession session, String storage) {
    String path = "/nodes/" + session.node() + "/storage/" + storage + "/quorate/verify";
    return Upid.parse(String.valueOf(session.calls().call(Verb.POST, path, Map.of())));
  }
}
