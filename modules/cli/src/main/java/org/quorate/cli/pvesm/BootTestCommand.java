package org.quorate.cli.pvesm;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.datastore.BackupContentMethods;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.schema.Commands;
import org.quorate.cli.schema.Options;
import org.quorate.cli.schema.OutputFormat;
import org.quorate.cli.schema.TaskFollower;
import org.quorate.model.Upid;
import org.quorate.storage.VolumeId;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/**
 * {@code pvesm boot-test}: the exit code distinguishes a backup that boots from an untested one.
 */
final class BootTestCommand {
  private static final int NOT_TESTED = 3;

  private BootTestCommand() {}

  static CommandSpec spec(CommandSession session) {
    return Commands.command(
            "boot-test",
            "Start a VM's backup without a network and wait for its guest agent. Exit code 0: passed; 1: failed; 3: not tested.",
            parsed -> run(session, parsed),
            "pvesm boot-test ds:backup/vm/100/2026-12-19T18:00:00Z")
        .addPositional(Options.argument(0, "volume", "The backup, as 'pvesm list' shows it"))
        .addOption(
            Options.option(
                "timeout",
                Type.integer(1, BackupContentMethods.MAX_TIMEOUT_SECONDS),
                "Seconds to wait for the guest agent; by default 600, or 1800 without KVM"))
        .addOption(Options.outputFormat());
  }

  private static int run(CommandSession session, ParseResult parsed) throws Exception {
    VolumeId volume = VolumeId.parse(parsed.matchedPositionalValue(0, ""));
    Optional<OutputFormat> format = Options.format(parsed);
    Map<String, String> parameters = new TreeMap<>(Map.of("volume", volume.toString()));
    if (parsed.hasMatchedOption("timeout")) {
      parameters.put("timeout", Options.value(parsed.matchedOption("timeout")));
    }
    String task =
        String.valueOf(
            session
                .calls()
                .call(
                    Verb.POST,
                    "/nodes/" + session.node() + "/storage/" + volume.storage() + "/boot-test",
                    parameters));
    String status =
        TaskFollower.await(
            session, Upid.parse(task), format.isEmpty() ? session.out() : session.err());
    int code = status.equals("OK") ? 0 : status.startsWith("WARNINGS:") ? NOT_TESTED : 1;
    Map<String, String> answer = new TreeMap<>(Map.of("volume", volume.toString(), "upid", task));
    answer.put("result", code == 0 ? "passed" : code == NOT_TESTED ? "not-tested" : "failed");
    if (code == 1) {
      answer.put("error", status);
      session.err().println(status);
    }
    if (format.isPresent()) {
      var shown = format.get().renderer().show(session, answer, parsed);
    }
    return code;
  }
}
