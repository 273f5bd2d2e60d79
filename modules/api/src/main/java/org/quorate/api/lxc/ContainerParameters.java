package org.quorate.api.lxc;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.regex.Pattern;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Parameters;
import org.quorate.api.Type;
import org.quorate.api.guests.ConfigParameters;
import org.quorate.container.config.ContainerConfig;
import org.quorate.container.config.ContainerOption;
import org.quorate.container.config.Environment;
import org.quorate.container.config.MountPoint;
import org.quorate.guest.config.PendingChanges;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.ObjectKind;
import org.quorate.model.io.ErrorText;
import org.quorate.model.json.OptionValue;
import org.quorate.vm.config.OptionValidator;

/** A container's options as parameters of methods, and as JSON in answers. */
final class ContainerParameters {
  static final String CONTAINERS = "/nodes/{node}/lxc";
  static final String CONTAINER = CONTAINERS + "/{vmid}";
  static final Type SNAPSHOT = Type.text(40);
  static final Type NOTES = Type.text(8192);
  static final Type SECONDS = Type.integer(0, 86_400);

  private static final Map<String, String> DESCRIPTIONS =
      Map.ofEntries(
          Map.entry("arch", "Architecture of the container's programs; detected at creation"),
          Map.entry("cmode", "What the console connects to (default: tty)"),
          Map.entry("console", "Provide /dev/console (default: 1)"),
          Map.entry("cores", "Number of the host's CPUs that the container may use (default: all)"),
          Map.entry("cpulimit", "Limit of CPU time, in CPUs; 0 means unlimited"),
          Map.entry("cpuunits", "CPU weight (default: 100 with cgroup v2, 1024 with v1)"),
          Map.entry("debug", "Copy LXC's debug log to the log of each start"),
          Map.entry("description", "Notes"),
          Map.entry("dev", "Device of the host: [path=]/dev/NAME,uid=,gid=,mode=,deny-write="),
          Map.entry("entrypoint", "Command line of the first process (default: /sbin/init)"),
          Map.entry("env", "Environment of the first process: NAME=VALUE, separated by NUL"),
          Map.entry(
              "features", "Features: nesting=,keyctl=,fuse=,mknod=,force_rw_sys=,mount=TYPE;TYPE"),
          Map.entry("hookscript", "Snippet that runs on the host at each start and stop"),
          Map.entry("hostname", "Host name"),
          Map.entry("lock", "Lock that refuses other operations"),
          Map.entry("memory", "Memory limit in MiB (default: 512)"),
          Map.entry(
              "mp",
              "Mount point: VOLUME, STORAGE:GIB or a path of the host, then mp=/PATH,backup=,ro=,acl=,replicate=,shared=,mountoptions="),
          Map.entry(
              "nameserver", "DNS servers; with neither this nor searchdomain, those of the host"),
          Map.entry(
              "net",
              "Network interface: name=,bridge=,hwaddr=,ip=,gw=,ip6=,gw6=,tag=,trunks=,mtu=,rate=,link_down="),
          Map.entry("onboot", "Start the container when the node boots"),
          Map.entry(
              "ostype",
              "Distribution, which selects the files that are set up; detected at creation"),
          Map.entry("protection", "Refuse to remove the container and its volumes"),
          Map.entry(
              "rootfs",
              "Root file system: VOLUME or STORAGE:GIB, then ro=,acl=,replicate=,shared=,mountoptions="),
          Map.entry("searchdomain", "DNS search domains"),
          Map.entry("startup", "Start order and delays: order=,up=,down="),
          Map.entry("swap", "Swap limit in MiB (default: 512)"),
          Map.entry("tags", "Tags, separated by semicolons"),
          Map.entry("template", "The container is a template"),
          Map.entry("timezone", "Time zone, or 'host' (default: unchanged)"),
          Map.entry("tty", "Number of terminals (default: 2)"),
          Map.entry(
              "unprivileged",
              "Map the container's users to unprivileged users of the host; fixed at creation (default: 1, or as in the backup)"),
          Map.entry("unused", "Volume that is not mounted"));

  private ContainerParameters() {}

  /** Adds every option to a method's schema. */
  static Parameters.Builder declare(Parameters.Builder schema) {
    for (ContainerOption option : ContainerOption.all()) {
      String description = DESCRIPTIONS.getOrDefault(option.name(), "Option of the container");
      // Only a list may contain NUL.
      Type type =
          option.name().equals(Environment.KEY) ? Type.LIST : ConfigParameters.type(option.kind());
      if (option.family() == 0) {
        schema.optional(option.name(), type, description);
      } else {
        schema.pattern(option.keys(), type, description);
      }
    }
    return schema;
  }

  static Parameters.Builder digest(Parameters.Builder schema) {
    return schema.optional(
        "digest",
        Type.text(40),
        "Reject the change if the configuration no longer has this digest");
  }

  static Parameters.Builder skiplock(Parameters.Builder schema) {
    return schema.optional("skiplock", Type.BOOLEAN, "Ignore locks; root@pam only");
  }

  /** The parameters that the HA manager adds to its calls. */
  static Parameters.Builder forHa() {
    return skiplock(Parameters.builder())
        .optional("ha", Type.BOOLEAN, "The call comes from the HA manager; root@pam only");
  }

  static boolean ignoreLock(Call call) {
    return call.flag("skiplock", false);
  }

  /**
   * The options among a call's parameters.
   *
   * @throws ApiException status 400 naming every option with a wrong value
   */
  static Map<String, String> given(Call call) {
    return given(call, (key, value) -> value);
  }

  /** As {@link #given(Call)}; Ansible sends {@code rootfs=8} for 8 GiB on {@code storage}. */
  static Map<String, String> givenAtCreation(Call call) {
    String storage = call.optional("storage").orElse("local");
    Map<String, String> options =
        given(
            call,
            (key, value) ->
                MountPoint.isKey(key) && value.matches("[0-9]+(\\.[0-9]+)?(,.*)?")
                    ? storage + ":" + value
                    : value);
    // In a restore, an empty value removes the backup's option.
    call.cleared().stream()
        .filter(
            key -> ContainerOption.isRemoval(key, "") || key.equals(ContainerOption.DESCRIPTION))
        .forEach(key -> options.put(key, ""));
    return options;
  }

  private static Map<String, String> given(Call call, BinaryOperator<String> expanded) {
    Map<String, String> options = new LinkedHashMap<>();
    Map<String, Message> errors = new LinkedHashMap<>();
    call.all()
        .forEach((key, value) -> {
          if (call.extra().containsKey(key) || ContainerOption.of(key).isPresent()) {
            try {
              options.put(
                  key,
                  ContainerOption.normal(
                      key, OptionValidator.entered(key, expanded.apply(key, value))));
            } catch (InvalidInput refused) {
              errors.put(key, withoutKey(key, ErrorText.message(refused)));
            }
          }
        });
    if (!errors.isEmpty()) {
      throw ApiException.parameters(errors);
    }
    return options;
  }

  /** The current options, with {@code env}, which is stored as raw lines. */
  private static SortedMap<String, String> current(ContainerConfig config) {
    return withEnvironment(config.values(), config.environment());
  }

  /** The pending changes, likewise. */
  static PendingChanges pending(ContainerConfig config) {
    PendingChanges stored = config.pending();
    return new PendingChanges(
        withEnvironment(stored.values(), config.pendingEnvironment()),
        stored.deletes(),
        stored.forced());
  }

  private static SortedMap<String, String> withEnvironment(
      Map<String, String> values, List<String> variables) {
    SortedMap<String, String> all = new TreeMap<>(values);
    if (!variables.isEmpty()) {
      all.put(Environment.KEY, String.join("\0", variables));
    }
    return all;
  }

  /** The answer of {@code …/config}. */
  static Map<String, OptionValue> json(ContainerConfig config, boolean withPending) {
    Map<String, OptionValue> json = new LinkedHashMap<>();
    (withPending ? pending(config).over(current(config)) : current(config))
        .forEach((key, value) -> json.put(key, json(key, value)));
    if (!config.description().isEmpty()) {
      json.put(ContainerOption.DESCRIPTION, OptionValue.of(config.description()));
    }
    List<List<String>> raw =
        config.rawLines().stream()
            .filter(line ->
                !line.key().equals(Environment.RAW_KEY) || !Environment.isVariable(line.value()))
            .map(line -> List.of(line.key(), line.value()))
            .toList();
    if (!raw.isEmpty()) {
      json.put("lxc", OptionValue.of(raw));
    }
    json.put("digest", OptionValue.of(config.digest()));
    return json;
  }

  /** A snapshot's configuration, with the digest of the whole file. */
  static Map<String, OptionValue> snapshot(ContainerConfig config, String name) {
    Map<String, OptionValue> json =
        json(config.atSnapshot(name).orElseThrow(() -> ObjectKind.SNAPSHOT.missing(name)), false);
    json.put("digest", OptionValue.of(config.digest()));
    return json;
  }

  static OptionValue json(String key, String value) {
    return ConfigParameters.json(
        key, ContainerOption.of(key).map(ContainerOption::kind).orElse(null), value);
  }

  /** Clients print the key before the text. Code and arguments stay as they are. */
  private static Message withoutKey(String key, Message why) {
    return new Message(
        why.code(), why.arguments(), why.text().replaceFirst("^" + Pattern.quote(key + ": "), ""));
  }
}
