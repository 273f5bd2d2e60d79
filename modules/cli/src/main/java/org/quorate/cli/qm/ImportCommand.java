package org.quorate.cli.qm;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.quorate.api.ApiException;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.local.CommandSession;
import org.quorate.api.storage.ImportMetadata;
import org.quorate.cli.schema.ApiCommand;
import org.quorate.cli.schema.Options;
import org.quorate.cli.schema.PathText;
import org.quorate.cli.schema.TaskFollower;
import org.quorate.cli.schema.Unsupported;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.config.Flag;
import org.quorate.model.json.JsonData;
import picocli.CommandLine.Model.CommandSpec;

/** {@code qm import}: creates a VM from an OVF descriptor or OVA archive on a storage. */
final class ImportCommand {
  private static final Type FORMAT = Type.oneOf("raw", "qcow2");

  /** The arguments that are not options of the new VM. */
  private static final Set<String> OWN = Set.of("source", "storage", "format", "delete", "dryrun");

  private ImportCommand() {}

  static CommandSpec spec(CommandSession session, List<String> arguments) {
    return ApiCommand.of("import", Verb.POST, "/nodes/{node}/qemu")
        .described(
            "Create a VM from an OVF or OVA file on a storage, with its disks on --storage. Other options override those of the file.")
        .arguments("vmid", "source")
        .with(Options.option("format", FORMAT, "Format of the disks (default: the storage's)"))
        .with(Options.option("delete", Type.LIST, "Options and disks of the file to leave out"))
        .with(Options.option("dryrun", Type.BOOLEAN, "Only print the 'qm create' command"))
        .with(
            Unsupported.option(
                "live-import", "a VM can start only after its disks are copied: use --start"))
        .example(
            "qm import 100 local:import/web.ova --storage local-lvm --net0 virtio,bridge=vmbr0")
        .calling((given, path) -> run(session, given, path))
        .spec(session, arguments);
  }

  private static int run(CommandSession session, Map<String, String> given, String path)
      throws InterruptedException {
    if (!given.containsKey("storage")) {
      throw new InvalidInput("the storage for the VM's disks is missing: add --storage");
    }
    ImportMetadata metadata = metadata(session, given.getOrDefault("source", ""));
    Map<String, String> options = options(metadata, given);
    for (String device : metadata.net().keySet()) {
      if (!options.containsKey(device)) {
        session
            .err()
            .printf(
                "WARN: %s is not imported: choose its bridge with --%s virtio,bridge=BRIDGE%n",
                device, device);
      }
    }
    if (Flag.isOff(Options.checked("dryrun", Type.BOOLEAN, given.getOrDefault("dryrun", "0")))) {
      return TaskFollower.show(session, session.calls().call(Verb.POST, path, options));
    }
    session.out().print("qm create " + options.remove("vmid"));
    options.forEach(
        (key, value) -> session.out().print(" --" + key + " " + ShellQuoting.quoted(value)));
    session.out().println();
    return 0;
  }

  private static ImportMetadata metadata(CommandSession session, String source) {
    int colon = source.indexOf(':');
    if (colon < 1) {
      throw new InvalidInput(
          "'"
              + Quoted.of(source)
              + "' is not a volume: use STORAGE:import/NAME.ova, or 'qm importovf' for a file");
    }
    String path =
        "/nodes/%s/storage/%s/import-metadata"
            .formatted(session.node(), PathText.encode(source.substring(0, colon)));
    return JsonData.read(
        session.calls().call(Verb.GET, path, Map.of("volume", source)), ImportMetadata.class);
  }

  /** The parameters of {@code qm create}. */
  private static Map<String, String> options(ImportMetadata metadata, Map<String, String> given) {
    String format = given.get("format");
    String drive =
        given.get("storage")
            + ":0"
            + (format == null ? "" : ",format=" + Options.checked("format", FORMAT, format));
    Map<String, String> options = new TreeMap<>();
    metadata.createArgs().forEach((key, value) -> options.put(key, String.valueOf(value)));
    Map<String, String> disks = metadata.disks();
    disks.forEach((key, volume) -> options.put(key, drive + ",import-from=" + volume));
    for (String key : given.getOrDefault("delete", "").split("[,; ]+", -1)) {
      if (!key.isEmpty() && options.remove(key) == null) {
        throw ApiException.parameter(
            "delete",
            Message.of(
                "import.unknown-option",
                "the source has no option '{key}': see --dryrun",
                Quoted.of(key)));
      }
    }
    disks.keySet().stream()
        .filter(options::containsKey)
        .findFirst()
        .ifPresent(first -> options.put("boot", "order=" + first));
    options.putAll(given);
    options.keySet().removeAll(OWN);
    return options;
  }
}
