package org.quorate.vm.config;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.config.FileNotice;
import org.quorate.model.config.KnownOptions;
import org.quorate.model.config.PropertyString;
import org.quorate.model.config.Section;
import org.quorate.model.config.SectionConfig;

/**
 * The CPU types that the cluster defines in {@code virtual-guest/cpu-models.conf}:
 *
 * <pre>
 * cpu-model: avx
 *     flags +avx;+avx2
 *     reported-model kvm64
 * </pre>
 *
 * A guest refers to one as {@code custom-avx}; its own properties override the model's.
 */
public record CpuModels(SectionConfig file) {
  private static final String FLAGS = "flags";

  /** The properties that a custom model may set besides its flags and reported model. */
  private static final List<String> TRAITS =
      List.of("hidden", "hv-vendor-id", "phys-bits", "guest-phys-bits", "level");

  public static CpuModels parse(String text) {
    return new CpuModels(SectionConfig.parse(text));
  }

  /**
   * The value of a {@code cpu} option with its custom model expanded.
   *
   * @throws InvalidInput if the model is undefined or its definition is invalid
   */
  public String resolved(String text) {
    Cpu given = Cpu.parse(text);
    if (!given.isCustom()) {
      return text;
    }
    String name = given.model().substring(Cpu.CUSTOM.length());
    Section type =
        file.section(name)
            .filter(section -> section.type().equals("cpu-model"))
            .orElseThrow(() ->
                new InvalidInput(
                    Message.of(
                        "option.cpu.undefined",
                        "cpu: type '{name}' is not defined in /etc/pve/virtual-guest/cpu-models.conf",
                        Quoted.of(name))));
    Map<String, String> parts = new LinkedHashMap<>();
    for (String trait : TRAITS) {
      type.get(trait).ifPresent(value -> parts.put(trait, value));
    }
    Cpu defined = Cpu.parse("kvm64,flags=" + type.get(FLAGS).orElse(""));
    List<String> flags = Cpu.merged(defined.flags(), given.flags());
    PropertyString own = PropertyString.parse(text, "cputype").without("cputype").without(FLAGS);
    parts.putAll(own.asMap());
    PropertyString resolved =
        PropertyString.empty("cputype").with("cputype", type.get("reported-model").orElse("kvm64"));
    for (Map.Entry<String, String> part : parts.entrySet()) {
      resolved = resolved.with(part.getKey(), part.getValue());
    }
    return (flags.isEmpty() ? resolved : resolved.with(FLAGS, String.join(";", flags))).toString();
  }

  /** What has no effect in the file, whose path is given. */
  public List<FileNotice> notices(String path) {
    List<FileNotice> notices = new ArrayList<>(file.notices(path, "cpu-model"));
    KnownOptions options = KnownOptions.of("flags reported-model " + String.join(" ", TRAITS));
    notices.addAll(options.notices(path, file, "cpu-model"));
    return notices;
  }
}
