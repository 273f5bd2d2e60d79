package org.quorate.offsite.admission;

import java.util.LinkedHashSet;
import java.util.Set;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.StorageId;
import org.quorate.model.config.PropertyString;
import org.quorate.storage.Content;
import org.quorate.storage.VolumeId;
import org.quorate.tree.remote.Mappings;

/** Maps the storages and bridges of one guest, and notes those that it needs here. */
public final class Translation {
  private static final String BRIDGE = "bridge";

  private final Mappings mappings;
  private final Set<StorageId> storages = new LinkedHashSet<>();
  private final Set<String> bridges = new LinkedHashSet<>();

  public Translation(Mappings mappings) {
    this.mappings = mappings;
  }

  public Set<StorageId> storages() {
    return storages;
  }

  public Set<String> bridges() {
    return bridges;
  }

  StorageId storage(StorageId there) {
    StorageId here = new StorageId(mappings.storages().of(there.toString()));
    storages.add(here);
    return here;
  }

  /** A volume that is to be copied. */
  VolumeId disk(String key, VolumeId there) {
    if (there.content() != Content.IMAGES) {
      throw noDisk(key, there.toString());
    }
    return new VolumeId(storage(there.storage()), there.name());
  }

  PropertyString network(PropertyString device) {
    return device
        .get(BRIDGE)
        .map(there -> {
          String here = mappings.bridges().of(there);
          bridges.add(here);
          return device.with(BRIDGE, here);
        })
        .orElse(device);
  }

  static InvalidInput noDisk(String key, String value) {
    return new InvalidInput(
        Message.of(
            "admission.no-disk",
            "{key}: '{value}' is not an existing disk that can be copied",
            key,
            Quoted.of(value)));
  }
}
