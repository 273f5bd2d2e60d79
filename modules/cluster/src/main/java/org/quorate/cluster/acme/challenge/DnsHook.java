package org.quorate.cluster.acme.challenge;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.quorate.cluster.acme.config.PluginData;
import org.quorate.linux.process.Program;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Quoted;
import org.quorate.model.Secret;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.model.io.ReadLimit;

/** Runs {@code PROGRAM add|remove NAME VALUE}, with the plugin's data in its environment. */
record DnsHook(Path program, PluginData data, Optional<Secret> proxy, Duration limit)
    implements DnsProvider {
  /** Keeps the data from setting PATH, LD_PRELOAD or any other variable that selects code. */
  private static final String PREFIX = "ACME_DATA_";

  private static final int LOGGED_LINES_MAX = 100;
  private static final int LINE_MAX = 500;

  @Override
  public void apply(DnsProvider.Change change, String name, String value, Progress log)
      throws IOException, InterruptedException {
    String action = change.name().toLowerCase(Locale.ROOT);
    Program hook =
        Program.of(List.of(program.toString(), action, name, value))
            .mergeErrors()
            .outputLimit(ReadLimit.mebibytes(1))
            .endWithDaemon();
    data.variables().forEach((key, text) -> hook.environment(PREFIX + key, text));
    proxy.ifPresent(url ->
        hook.environment("http_proxy", url.reveal()).environment("https_proxy", url.reveal()));
    Program.Result result = hook.run(limit);
    String output =
        proxy
            .map(url -> result.output().replace(url.reveal(), Secret.MASK))
            .orElse(result.output());
    data.maskIn(output)
        .lines()
        .limit(LOGGED_LINES_MAX)
        .forEach(line -> log.line("hook: " + Quoted.upTo(LINE_MAX, line)));
    if (result.exitCode() != 0) {
      throw new ExplainedIOException(
          Message.of(
              "acme.hook-failed",
              "'{program} {action} {name}' failed with exit code {code}: see its output in the task"
                  + " log",
              program.toString(),
              action,
              name,
              result.exitCode()));
    }
  }
}
