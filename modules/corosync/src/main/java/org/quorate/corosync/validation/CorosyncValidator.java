package org.quorate.corosync.validation;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.quorate.corosync.conf.CorosyncConf;
import org.quorate.corosync.conf.StartRules;
import org.quorate.linux.process.Program;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.model.io.ReadLimit;

/**
 * Runs {@code corosync -t}, and adds the {@link StartRules} that it does not check. The file is
 * passed on standard input, so the test also works on a full disk.
 *
 * @param program the command without its options
 */
record CorosyncValidator(List<String> program, Duration limit) implements ConfValidator {
  /** A test takes milliseconds, unless it waits for a name server. */
  static final Duration LIMIT = Duration.ofSeconds(20);

  private static final int REASON_MAX = 300;

  /**
   * The exit codes for invalid logging options, other options, a missing state directory, and a
   * failed assertion of the parser.
   */
  private static final Set<Integer> REJECTED = Set.of(7, 8, 16, 134);

  /** Otherwise the reason goes to syslog, as if the running Corosync had exited. */
  private static final String TO_STDERR = "\nlogging {\nto_stderr: yes\nto_syslog: no\n}\n";

  @Override
  public Optional<Message> error(byte[] file) throws IOException {
    // Bytes of other encodings mean nothing to Corosync, but a line must not grow.
    String text = new String(file, StandardCharsets.UTF_8).replace('\ufffd', '?');
    CorosyncConf conf;
    try {
      conf = CorosyncConf.parse(file);
    } catch (InvalidInput syntax) {
      return test(text).or(() -> Optional.of(ErrorText.message(syntax)));
    }
    Optional<Message> violation = StartRules.violation(conf);
    return violation.isPresent() ? violation : test(text + TO_STDERR);
  }

  private Optional<Message> test(String text) throws IOException {
    List<String> command = new ArrayList<>(program);
    command.addAll(List.of("-f", "-t", "-c", "/dev/stdin"));
    Program.Result result;
    try {
      result =
          Program.of(command)
              .input(text)
              .mergeErrors()
              .inheritOomScore()
              .outputLimit(ReadLimit.DEFAULT)
              .run(limit);
    } catch (IOException failed) {
      throw new ExplainedIOException(
          Message.of(
              "corosync.untested", "cannot test corosync.conf: {cause}", ErrorText.message(failed)),
          failed);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the test of corosync.conf was interrupted");
    }
    if (result.exitCode() == 0) {
      return Optional.empty();
    }
    if (!REJECTED.contains(result.exitCode())) {
      throw new ExplainedIOException(
          Message.of("corosync.untested", "cannot test corosync.conf: {cause}", reason(result)));
    }
    return Optional.of(reason(result));
  }

  private static Message reason(Program.Result result) {
    String said =
        result
            .output()
            .lines()
            .filter(line -> !line.isBlank() && !line.contains("Corosync Cluster Engine"))
            .filter(line -> !line.matches(".*\\b(debug|info|notice|warning) +\\[.*"))
            .map(line ->
                line.replaceFirst("^.*?\\[[A-Z ]{6}\\] ", "").replace("/dev/stdin:", "line "))
            .map(line -> line.strip().replaceFirst("\\.$", ""))
            .collect(Collectors.joining(", "));
    return said.isEmpty()
        ? Message.of(
            "corosync.test-failed", "'corosync -t' exited with code {exitCode}", result.exitCode())
        : Message.verbatim(said).shortened(REASON_MAX);
  }
}
