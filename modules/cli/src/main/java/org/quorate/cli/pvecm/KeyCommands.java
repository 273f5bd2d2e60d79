package org.quorate.cli.pvecm;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.schema.ApiCommand;
import org.quorate.cli.schema.Commands;
import org.quorate.cli.schema.Options;
import org.quorate.cli.schema.TaskFollower;
import org.quorate.cli.schema.Unsupported;
import org.quorate.cluster.config.ClusterFiles;
import org.quorate.model.InvalidInput;
import org.quorate.model.config.Flag;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParseResult;

/** {@code pvecm apiver|keygen|updatecerts|mtunnel}: keys, and compatibility commands. */
final class KeyCommands {
  private KeyCommands() {}

  static void add(CommandSpec pvecm, CommandSession session, List<String> arguments) {
    Commands.add(
        pvecm,
        session,
        arguments,
        ApiCommand.of("apiver", Verb.GET, "/cluster/config/apiversion")
            .show((here, answer, parsed) -> {
              here.out().println(answer);
              return 0;
            }));
    pvecm.addSubcommand("keygen", keygen(session));
    pvecm.addSubcommand("updatecerts", updatecerts(session));
    pvecm.addSubcommand("mtunnel", mtunnel(session));
    CommandSpec authority = Commands.group("ca", "Manage the cluster CA.", "pvecm ca rotate");
    Commands.add(
        authority,
        session,
        arguments,
        ApiCommand.of("rotate", Verb.POST, "/cluster/quorate/authority")
            .example("pvecm ca rotate"));
    pvecm.addSubcommand("ca", authority);
    Unsupported.commands(
        pvecm,
        "it is a step of Proxmox VE's join over SSH. Run 'pvecm add' on the new node",
        "addnode");
  }

  private static CommandSpec keygen(CommandSession session) {
    CommandSpec spec =
        Commands.command(
            "keygen",
            "Generate a Corosync authentication key and write it to a new file.",
            parsed -> {
              Path file = session.cwd().resolve(parsed.matchedPositionalValue(0, ""));
              write(file);
              session.out().println("wrote " + file);
              return 0;
            },
            "pvecm keygen /root/authkey");
    spec.addPositional(Options.argument(0, "filename", "The key file to create."));
    return spec;
  }

  private static void write(Path file) throws IOException {
    try (var out =
        Files.newByteChannel(
            file,
            Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("r--------")))) {
      var unused = out.write(java.nio.ByteBuffer.wrap(ClusterFiles.newAuthKey()));
    } catch (FileAlreadyExistsException there) {
      throw new InvalidInput(file + " already exists: an existing key is not overwritten");
    }
  }

  private static CommandSpec updatecerts(CommandSession session) {
    CommandSpec spec =
        Commands.command(
            "updatecerts",
            "Renew this node's certificate (--force), or the cluster CA and the certificates of"
                + " all nodes (--renew-authority). Certificates are renewed automatically before they expire.",
            parsed -> {
              if (isSet(parsed, "--unmerge-known-hosts")) {
                Unsupported.warn(
                    session, "unmerge-known-hosts", "Quorate does not manage SSH host keys");
              }
              if (isSet(parsed, "--renew-authority")) {
                return TaskFollower.show(
                    session,
                    session.calls().call(Verb.POST, "/cluster/quorate/authority", Map.of()));
              }
              List<?> written = List.of();
              if (isSet(parsed, "--force")) {
                String path = "/nodes/" + session.node() + "/quorate/certificate";
                written =
                    session.calls().call(Verb.POST, path, Map.of()) instanceof List<?> files
                        ? files
                        : List.of();
              }
              if (!isSet(parsed, "--silent")) {
                written.forEach(file -> session.out().println("wrote " + file));
              }
              return 0;
            },
            "pvecm updatecerts --force",
            "pvecm updatecerts --renew-authority");
    spec.addOption(Options.option("force", Type.BOOLEAN, "Renew this node's certificate now."));
    spec.addOption(
        Options.option(
            "renew-authority",
            Type.BOOLEAN,
            "Replace Corosync's key, the cluster CA and the ticket signing keys without downtime,"
                + " which invalidates the copies that a removed node still has. Users must log in again."));
    spec.addOption(Options.option("silent", Type.BOOLEAN, "Print nothing."));
    spec.addOption(
        Options.option(
            "unmerge-known-hosts", Type.BOOLEAN, "Ignored; accepted for compatibility."));
    return spec;
  }

  private static boolean isSet(ParseResult parsed, String option) {
    return Flag.parse(parsed.matchedOptionValue(option, "0")).orElse(true);
  }

  private static CommandSpec mtunnel(CommandSession session) {
    CommandSpec spec =
        Commands.command(
            "mtunnel",
            "Refuse a migration over SSH from a Proxmox VE node.",
            parsed -> {
              throw new InvalidInput(
                  "live migration from Proxmox VE is not supported: shut the guest down there, run 'mv"
                      + " /etc/pve/nodes/NODE/qemu-server/VMID.conf /etc/pve/nodes/"
                      + session.node()
                      + "/qemu-server/' and start it here. Between Quorate nodes, 'qm migrate' migrates it live");
            });
    spec.addPositional(
        PositionalParamSpec.builder()
            .index("0..*")
            .arity("0..*")
            .type(List.class)
            .auxiliaryTypes(String.class)
            .paramLabel("<extra-args>")
            .description("Ignored.")
            .build());
    spec.addOption(Options.option("get_migration_ip", Type.BOOLEAN, "Ignored."));
    spec.addOption(Options.option("run-command", Type.BOOLEAN, "Ignored."));
    spec.addOption(Options.option("migration_network", Type.STRING, "Ignored."));
    return spec;
  }
}
