package org.quorate.cli.pvecm;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.quorate.api.ApiException;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.schema.ApiCommand;
import org.quorate.cli.schema.InputLine;
import org.quorate.cli.schema.Options;
import org.quorate.cli.schema.TaskFollower;
import org.quorate.cli.schema.Unsupported;
import org.quorate.cluster.join.JoinInformation;
import org.quorate.cluster.membership.PeerCertificate;
import org.quorate.cluster.pki.Fingerprint;
import org.quorate.model.Message;
import org.quorate.model.config.Flag;
import picocli.CommandLine.Model.CommandSpec;

/**
 * {@code pvecm add}: takes a member's address, or the join information from {@code pvecm
 * join-token} or the console. Prompts for the password and for confirmation of the peer's
 * fingerprint if they are not included, so that neither has to be on the command line.
 */
final class AddCommand {
  /** The host argument that reads the join information from standard input. */
  private static final String PIPED = "-";

  private static final String NO_SSH = "nodes join over the API, with a password or a join token";

  private AddCommand() {}

  static CommandSpec spec(CommandSession session, List<String> arguments) {
    CommandSpec spec =
        ApiCommand.of("add", Verb.POST, "/cluster/config/join")
            .arguments("hostname")
            .asked("password", "fingerprint")
            .described(
                "Join this node to a cluster. Give the address of a member, or paste the cluster's"
                    + " join information; '-' reads it from standard input.")
            .example("pvecm add 10.0.1.1 --link0 10.0.1.2 --link1 10.0.2.2")
            .example("pvecm add 10.0.1.1 --link0 10.0.1.2 --fingerprint AA:BB:… < password-file")
            .example("pvecm join-token | ssh root@node4 pvecm add -      # typed on a member")
            .calling((given, path) -> join(session, path, given))
            .spec(session, arguments);
    spec.addOption(Options.option("use_ssh", Type.BOOLEAN, "Has no effect: " + NO_SSH));
    return spec;
  }

  private static int join(CommandSession session, String path, Map<String, String> given)
      throws IOException, InterruptedException {
    requireAlone(session);
    Map<String, String> parameters = new LinkedHashMap<>(given);
    String ssh = parameters.remove("use_ssh");
    if (ssh != null && !Flag.isOff(ssh)) {
      Unsupported.warn(session, "use_ssh", NO_SSH);
    }
    String typed = given.getOrDefault("hostname", "");
    String host = typed.equals(PIPED) ? InputLine.read(session) : typed;
    if (typed.equals(PIPED) || JoinInformation.matches(host)) {
      JoinInformation information = JoinInformation.parse(host);
      host = information.host();
      parameters.putIfAbsent("fingerprint", information.fingerprint().value());
      information.token().ifPresent(token -> parameters.putIfAbsent("token", token.reveal()));
    }
    parameters.put("hostname", host);
    if (!parameters.containsKey("fingerprint")) {
      parameters.put("fingerprint", confirmed(session, host).value());
    }
    if (!parameters.containsKey("password") && !parameters.containsKey("token")) {
      parameters.put(
          "password",
          session.secret("Please enter superuser (root) password for '" + host + "': ").strip());
    }
    return TaskFollower.show(session, session.calls().call(Verb.POST, path, parameters));
  }

  /** Checked before the password prompt. */
  private static void requireAlone(CommandSession session) {
    var unused = session.calls().call(Verb.GET, "/cluster/quorate/join", Map.of());
  }

  private static Fingerprint confirmed(CommandSession session, String host)
      throws IOException, InterruptedException {
    Fingerprint shown = PeerCertificate.fingerprintOf(host);
    if (!session.tty()) {
      throw ApiException.failed(
          Message.of(
              "join.fingerprint-unconfirmed",
              "cannot confirm the certificate fingerprint of {host} ({fingerprint}) without a terminal: pass it with --fingerprint. Nothing was changed",
              host,
              shown));
    }
    session
        .err()
        .print(
            "The authenticity of host '"
                + host
                + "' can't be established.\nX509 SHA256 key fingerprint is "
                + shown
                + ".\nAre you sure you want to continue connecting (yes/no)? ");
    session.err().flush();
    String answer = InputLine.read(session);
    if (!Set.of("yes", "y").contains(answer)) {
      throw ApiException.failed(Message.of("join.declined", "not confirmed; nothing was changed"));
    }
    return shown;
  }
}
