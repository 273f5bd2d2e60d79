package org.quorate.api.hardware;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.guest.config.CpuModels;
import org.quorate.model.Quoted;
import org.quorate.model.config.Section;
import org.quorate.model.config.SectionConfig;
import org.quorate.model.tree.SectionFile;

/** {@code /cluster/qemu/custom-cpu-models}: CPU types that the cluster defines for its guests. */
public final class CpuModelMethods implements MethodSet {
  /** Below {@code /etc/pve}. */
  public static final String FILE = "virtual-guest/cpu-models.conf";

  private static final String ALL = "/cluster/qemu/custom-cpu-models";
  private static final String ONE = ALL + "/{cputype}";
  private static final String KIND = "cpu-model";
  private static final String CUSTOM = "custom-";
  private static final String ACCESS = "/mapping/cpu";
  private static final String CHANGE = "Mapping.Modify";
  private static final String[] SEES = {"Mapping.Audit", "Mapping.Use", CHANGE};
  private static final Type NAME = Type.matching("[A-Za-z][A-Za-z0-9_-]{1,63}");
  private static final List<String> TRAITS =
      List.of(
          "reported-model",
          "flags",
          "hidden",
          "hv-vendor-id",
          "phys-bits",
          "guest-phys-bits",
          "level");

  private final SectionFile file;

  /**
   * @param file {@link #FILE}
   */
  public CpuModelMethods(SectionFile file) {
    this.file = file;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.GET,
            ALL,
            "The CPU types that the cluster defines.",
            Parameters.none(),
            Permission.rows(ACCESS + "/{cputype}", SEES),
            call -> models(file.read()).stream().map(CpuModelMethods::row).toList()),
        new Method(
            Verb.POST,
            ALL,
            "Define a CPU type, which VMs name custom-NAME.",
            traits(Parameters.builder().required("cputype", NAME, "Its name")).build(),
            Permission.on(ACCESS, CHANGE),
            this::create),
        new Method(
            Verb.GET,
            ONE,
            "A CPU type that the cluster defines.",
            Parameters.none(),
            Permission.anyOn(ACCESS + "/{cputype}", SEES),
            this::get),
        new Method(
            Verb.PUT,
            ONE,
            "Change a CPU type; VMs have it as it is when they start.",
            traits(Parameters.builder())
                .optional("delete", Type.LIST, "Options to go back to their defaults")
                .optional("digest", Type.text(64), "Only change what the caller has seen")
                .build(),
            Permission.on(ACCESS + "/{cputype}", CHANGE),
            this::change),
        new Method(
            Verb.DELETE,
            ONE,
            "Forget a CPU type.",
            Parameters.none(),
            Permission.on(ACCESS + "/{cputype}", CHANGE),
            this::delete));
  }

  private static Parameters.Builder traits(Parameters.Builder to) {
    return to.optional(
            "reported-model",
            Type.matching("[A-Za-z0-9][A-Za-z0-9._-]{0,63}"),
            "QEMU's type that it begins with (default: kvm64)")
        .optional("flags", Type.matching("[+-][^\\p{Cntrl}]{1,1024}"), "What differs: +aes;-pcid")
        .optional("hidden", Type.BOOLEAN, "1: the VM does not see that it runs under KVM")
        .optional("hv-vendor-id", Type.matching("[A-Za-z0-9]{1,12}"), "What Windows reads there")
        .optional(
            "phys-bits", Type.matching("host|[0-9]{1,2}"), "Width of addresses: 8 to 64, or host")
        .optional("guest-phys-bits", Type.integer(32, 64), "The width that the VM may use")
        .optional("level", Type.integer(0, Integer.MAX_VALUE), "The highest CPUID leaf");
  }

  private static List<Section> models(SectionConfig config) {
    return config.sections().stream().filter(one -> one.type().equals(KIND)).toList();
  }

  private static Map<String, Object> row(Section model) {
    Map<String, Object> row = new LinkedHashMap<>();
    row.put("cputype", model.id());
    for (String trait : TRAITS) {
      model
          .get(trait)
          .ifPresent(
              value -> {
                boolean number =
                    trait.matches("hidden|guest-phys-bits|level") && value.matches("[0-9]{1,9}");
                row.put(trait, number ? Integer.valueOf(value) : value);
              });
    }
    return row;
  }

  /** With the prefix under which guests name it, or without. */
  private static Section model(SectionConfig config, String name) {
    return models(config).stream()
        .filter(one -> one.id().equals(name) || (CUSTOM + one.id()).equals(name))
        .findFirst()
        .orElseThrow(
            () -> ApiException.failed("no such custom CPU model '" + Quoted.of(name) + "'"));
  }

  private Object get(Call call) throws IOException {
    Map<String, Object> row = row(model(file.read(), call.path("cputype")));
    row.put("digest", file.digest());
    return row;
  }

  private @Nullable Object create(Call call) {
    Section model =
        changed(Section.of(KIND, call.string("cputype").replaceFirst("^" + CUSTOM, "")), call);
    file.edit(
        Optional.empty(),
        config -> {
          if (config.section(model.id()).isPresent()) {
            throw ApiException.failed("custom CPU model '" + model.id() + "' already exists");
          }
          return checked(config.with(model), model.id());
        });
    return null;
  }

  private @Nullable Object change(Call call) {
    file.edit(
        call.optional("digest"),
        config -> {
          Section before = model(config, call.path("cputype"));
          return checked(config.with(changed(before, call)), before.id());
        });
    return null;
  }

  private static Section changed(Section before, Call call) {
    Section model = before;
    for (String trait : TRAITS) {
      Optional<String> value = call.optional(trait);
      if (value.isPresent()) {
        model = value.get().isBlank() ? model.without(trait) : model.with(trait, value.get());
      }
    }
    for (String key : call.list("delete")) {
      model = model.without(key);
    }
    return model;
  }

  /** Refuses what no guest could start with. */
  private static SectionConfig checked(SectionConfig config, String name) {
    var unused = new CpuModels(config).resolved(CUSTOM + name);
    return config;
  }

  private @Nullable Object delete(Call call) {
    file.edit(Optional.empty(), config -> config.without(model(config, call.path("cputype")).id()));
    return null;
  }
}
