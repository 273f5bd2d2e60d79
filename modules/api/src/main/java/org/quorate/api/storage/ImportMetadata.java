package org.quorate.api.storage;

import java.util.Map;
import java.util.Objects;
import org.quorate.model.json.OptionValue;

/** What an OVF descriptor says about a VM: its options, and its disks and NICs by their keys. */
public record ImportMetadata(
    String type,
    String source,
    Map<String, OptionValue> createArgs,
    Map<String, String> disks,
    Map<String, ImportedNic> net) {
  public ImportMetadata {
    net = Objects.requireNonNullElse(net, Map.of());
  }

  public record ImportedNic(String model) {}
}
