package org.quorate.host.hardware;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorate.model.Message;
import org.quorate.model.ObjectKind;
import org.quorate.model.Refused;
import org.quorate.model.config.Section;
import org.quorate.model.config.SectionConfig;
import org.quorate.tree.SectionFile;

/** The custom CPU models that the cluster defines for its guests. */
public final class CustomCpuModels {

  /** Below {@code /etc/pve}. */
  public static final String FILE = "virtual-guest/cpu-models.conf";

  private static final String KIND = "cpu-model";

  private static final String CUSTOM = "custom-";

  private static final List<String> TRAITS =
      List.of(
          "reported-model",
          "flags",
          "hidden",
          "hv-vendor-id",
          "phys-bits",
          "guest-phys-bits",
          "level");

  /** Throws if no guest could start with a CPU type of the file. */
  @FunctionalInterface
  public interface Validation {
    void check(SectionConfig models, String cpuType);
  }

  private final SectionFile file;
  private final Validation validation;

  /**
   * @param file {@link #FILE}
   */
  public CustomCpuModels(SectionFile file, Validation validation) {
    this.file = file;
    this.validation = validation;
  }

  public List<Map<String, Object>> list() throws IOException {
    return models(file.read()).stream().map(CustomCpuModels::row).toList();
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
          .ifPresent(value -> {
            boolean number =
                trait.matches("hidden|guest-phys-bits|level") && value.matches("[0-9]{1,9}");
            row.put(trait, number ? Integer.valueOf(value) : value);
          });
    }
    return row;
  }

  /** Finds a model by name, with or without the prefix that guests use. */
  private static Section model(SectionConfig config, String name) {
    return models(config).stream()
        .filter(one -> one.id().equals(name) || (CUSTOM + one.id()).equals(name))
        .findFirst()
        .orElseThrow(() -> ObjectKind.CPU_MODEL.missing(name));
  }

  public Map<String, Object> get(String name) throws IOException {
    Map<String, Object> row = row(model(file.read(), name));
    row.put("digest", file.digest());
    return row;
  }

  public void create(String name, Map<String, String> settings) {
    Section model =
        changed(Section.of(KIND, name.replaceFirst("^" + CUSTOM, "")), settings, List.of());
    file.edit(
        Optional.empty(),
        config -> {
          if (config.section(model.id()).isPresent()) {
            throw new Refused(
                Message.of(
                    "host.cpu-model-exists", "custom CPU model '{id}' already exists", model.id()));
          }
          return checked(config.with(model), model.id());
        });
  }

  public void update(
      String name, Map<String, String> settings, List<String> deleted, Optional<String> digest) {
    file.edit(
        digest,
        config -> {
          Section before = model(config, name);
          return checked(config.with(changed(before, settings, deleted)), before.id());
        });
  }

  private static Section changed(
      Section before, Map<String, String> settings, List<String> deleted) {
    Section model = before;
    for (String trait : TRAITS) {
      Optional<String> value = Optional.ofNullable(settings.get(trait));
      if (value.isPresent()) {
        model = value.get().isBlank() ? model.without(trait) : model.with(trait, value.get());
      }
    }
    for (String key : deleted) {
      model = model.without(key);
    }
    return model;
  }

  /** Refuses what no guest could start with. */
  private SectionConfig checked(SectionConfig config, String name) {
    validation.check(config, CUSTOM + name);
    return config;
  }

  public void delete(String name) {
    file.edit(Optional.empty(), config -> config.without(model(config, name).id()));
  }
}
