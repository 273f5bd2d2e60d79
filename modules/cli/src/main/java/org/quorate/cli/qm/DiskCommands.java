package org.quorate.cli.qm;

import java.util.List;
import java.util.Map;
import org.quorate.api.Verb;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.guests.ConfigText;
import org.quorate.cli.schema.ApiCommand;
import org.quorate.cli.schema.Commands;
import org.quorate.cli.schema.TaskFollower;
import picocli.CommandLine.Model.CommandSpec;

/** {@code qm disk}, and its commands' legacy names directly below {@code qm}. */
final class DiskCommands {
  private static final String GUEST = "/nodes/{node}/qemu/{vmid}";

  private DiskCommands() {}

  static void add(CommandSpec qm, CommandSession session, List<String> arguments) {
    CommandSpec disk =
        Commands.group("disk", "Manage the disks of a VM.", "qm disk resize 100 scsi0 +10G");
    Commands.add(
        disk,
        session,
        arguments,
        resize("qm disk resize"),
        move("move", "qm disk move"),
        unlink("qm disk unlink"),
        take("import", "qm disk import"),
        rescan("qm disk rescan"));
    qm.addSubcommand("disk", disk);
    Commands.add(
        qm,
        session,
        arguments,
        resize("qm resize"),
        move("move-disk", "qm move-disk"),
        move("move_disk", "qm move_disk"),
        unlink("qm unlink"),
        take("importdisk", "qm importdisk"),
        ApiCommand.of("importovf", Verb.POST, GUEST + "/quorate/importovf")
            .arguments("vmid", "manifest", "storage")
            .converted("manifest", DiskCommands::whole)
            .show((here, answer, parsed) ->
                answer instanceof Map<?, ?> dryRun
                    ? ConfigText.config(here, dryRun, parsed)
                    : TaskFollower.show(here, answer))
            .example("qm importovf 100 web.ovf local-lvm"),
        rescan("qm rescan"));
  }

  /** The absolute path, for the daemon. */
  private static String whole(CommandSession session, String file) {
    return session.cwd().resolve(file).normalize().toString();
  }

  private static ApiCommand move(String name, String typed) {
    return ApiCommand.of(name, Verb.POST, GUEST + "/move_disk")
        .arguments("vmid", "disk", "storage")
        .example(typed + " 100 scsi0 other --delete 1")
        .example(typed + " 100 scsi1 --target-vmid 101 --target-disk scsi2");
  }

  private static ApiCommand unlink(String typed) {
    return ApiCommand.of("unlink", Verb.PUT, GUEST + "/unlink")
        .arguments("vmid")
        .example(typed + " 100 --idlist unused0 --force 1");
  }

  private static ApiCommand take(String name, String typed) {
    return ApiCommand.of(name, Verb.POST, GUEST + "/quorate/import")
        .arguments("vmid", "source", "storage")
        .converted("source", DiskCommands::whole)
        .example(typed + " 100 debian-13-genericcloud-amd64.qcow2 local-lvm");
  }

  private static ApiCommand rescan(String typed) {
    return ApiCommand.of("rescan", Verb.POST, "/nodes/{node}/quorate/rescan")
        .arguments("vmid")
        .eitherWay("vmid")
        .example(typed)
        .example(typed + " --vmid 100");
  }

  private static ApiCommand resize(String typed) {
    return ApiCommand.of("resize", Verb.PUT, GUEST + "/resize")
        .arguments("vmid", "disk", "size")
        .example(typed + " 100 scsi0 +10G");
  }
}
