package org.quorate.api.qemu;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.api.Call;
import org.quorate.api.Handler;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.host.command.HostCommands;
import org.quorate.model.config.Section;
import org.quorate.model.config.SectionConfig;
import org.quorate.model.tree.Tree;

/** {@code …/capabilities/qemu}: what this node's QEMU offers to guests. */
public final class CapabilityMethods implements MethodSet {
  private static final String PATH = "/nodes/{node}/capabilities/qemu/";
  private static final String QEMU = "/usr/bin/qemu-system-x86_64";

  private static final String MODELS = "virtual-guest/cpu-models.conf";

  private static final Pattern CPU =
      Pattern.compile("(?m)^(?:x86)? +([A-Za-z0-9][\\w.-]*)(?: .*)?$");
  private static final Pattern MACHINE =
      Pattern.compile("(?m)^(pc-(i440fx|q35)-([0-9]+\\.[0-9]+(?:\\.[0-9]+)?))\\s");

  /** Flags that one may want to change in a guest, and what for. */
  private static final Map<String, String> FLAGS = new LinkedHashMap<>();

  static {
    FLAGS.put("aes", "AES in hardware");
    FLAGS.put("pcid", "Makes the guest's protection against Meltdown cheaper, on Intel");
    FLAGS.put("spec-ctrl", "Lets the guest protect itself against Spectre, on Intel");
    FLAGS.put("ibpb", "Lets the guest protect itself against Spectre, on AMD");
    FLAGS.put("ssbd", "Protection against Spectre v4, on Intel");
    FLAGS.put("amd-ssbd", "Protection against Spectre v4, on AMD; better than virt-ssbd");
    FLAGS.put("virt-ssbd", "Protection against Spectre v4, on AMD");
    FLAGS.put("amd-no-ssb", "Tells the guest that an AMD processor is not open to Spectre v4");
    FLAGS.put("md-clear", "Lets the guest protect itself against MDS, on Intel");
    FLAGS.put("pdpe1gb", "Pages of 1 GiB");
    FLAGS.put("hv-tlbflush", "Makes Windows faster that has many processors");
    FLAGS.put("hv-evmcs", "Makes Hyper-V inside the guest faster, on Intel");
  }

  private static final String[] MAPPING = {"Mapping.Audit", "Mapping.Use", "Mapping.Modify"};

  private final HostCommands host;
  private final Tree tree;

  public CapabilityMethods(HostCommands host, Tree tree) {
    this.host = host;
    this.tree = tree;
  }

  @Override
  public List<Method> methods() {
    Parameters architecture = architecture().build();
    Parameters both =
        architecture()
            .optional("accel", Type.oneOf("kvm", "tcg"), "How the guest runs (default: kvm)")
            .build();
    return List.of(
        method(
            PATH + "cpu",
            "The CPU types that guests can have.",
            architecture,
            Permission.filtered(
                "custom models with Sys.Audit on /nodes, or a Mapping privilege on /mapping/cpu/NAME",
                CapabilityMethods::isVisible),
            this::types),
        method(
            PATH + "cpu-flags",
            "CPU flags that guests may change.",
            both,
            Permission.anyUser(),
            CapabilityMethods::flags),
        method(
            PATH + "machines",
            "The boards that guests can have.",
            architecture,
            Permission.anyUser(),
            this::boards),
        method(
            PATH + "migration",
            "What a live migration takes along besides memory and disks.",
            Parameters.none(),
            Permission.on("/nodes/{node}", "Sys.Audit"),
            call -> Map.of("has-dbus-vmstate", 0)),
        method(
            "/cluster/qemu/cpu-flags",
            "CPU flags that guests may change.",
            both,
            Permission.on("/nodes", "Sys.Audit").or(Permission.anyOn("/mapping/cpu", MAPPING)),
            CapabilityMethods::flags));
  }

  private static Parameters.Builder architecture() {
    return Parameters.builder()
        .optional("arch", Type.oneOf("x86_64", "aarch64"), "Of the guest (default: x86_64)");
  }

  private static Method method(
      String path,
      String description,
      Parameters parameters,
      Permission permission,
      Handler handler) {
    return new Method(Verb.GET, path, description, parameters, permission, handler);
  }

  private static boolean isVisible(Call call, Map<?, ?> type) {
    String name = String.valueOf(type.get("name"));
    return !name.startsWith("custom-")
        || call.may("/nodes", "Sys.Audit")
        || call.may("/mapping/cpu/" + name.substring("custom-".length()), MAPPING);
  }

  private static boolean isForeign(Call call) {
    return call.optional("arch").filter("aarch64"::equals).isPresent();
  }

  private Object types(Call call) throws IOException, InterruptedException {
    List<Map<String, Object>> rows = new ArrayList<>();
    if (isForeign(call)) {
      return rows;
    }
    for (String name : List.of("x86-64-v2", "x86-64-v2-AES", "x86-64-v3", "x86-64-v4")) {
      rows.add(type(name, "default", 0));
    }
    String help = host.run(List.of(QEMU, "-cpu", "help"));
    int flags = help.indexOf("Recognized"); // their names follow
    Matcher line = CPU.matcher(flags < 0 ? help : help.substring(0, flags));
    while (line.find()) {
      rows.add(type(line.group(1), vendor(line.group().strip()), 0));
    }
    for (Section model : SectionConfig.parse(tree.read(MODELS).orElse("")).sections()) {
      if (model.type().equals("cpu-model")) {
        rows.add(type("custom-" + model.id(), "custom", 1));
      }
    }
    return rows;
  }

  private static Map<String, Object> type(String name, String vendor, int custom) {
    return Map.of("name", name, "vendor", vendor, "custom", custom);
  }

  /** By the words of QEMU's list. */
  private static String vendor(String line) {
    if (line.matches(".*(EPYC|Opteron|AMD|athlon|phenom).*")) {
      return "AuthenticAMD";
    }
    if (line.matches(".*(Dhyana|Hygon).*")) {
      return "HygonGenuine";
    }
    return line.matches("(x86 )?(qemu|kvm|max|host|base).*") ? "default" : "GenuineIntel";
  }

  private static Object flags(Call call) {
    return isForeign(call)
        ? List.of()
        : FLAGS.entrySet().stream()
            .map(flag -> Map.of("name", flag.getKey(), "description", flag.getValue()))
            .toList();
  }

  private Object boards(Call call) throws IOException, InterruptedException {
    List<Map<String, Object>> rows = new ArrayList<>();
    if (isForeign(call)) {
      return rows;
    }
    Matcher line = MACHINE.matcher(host.run(List.of(QEMU, "-machine", "help")));
    while (line.find()) {
      rows.add(Map.of("id", line.group(1), "type", line.group(2), "version", line.group(3)));
    }
    return rows;
  }
}
