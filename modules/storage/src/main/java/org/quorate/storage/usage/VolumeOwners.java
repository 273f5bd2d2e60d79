package org.quorate.storage.usage;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;

/**
 * Finds out whether the guest that owns a volume still uses it.
 *
 * @param configs the texts of a guest's configuration files
 */
public record VolumeOwners(Function<VmId, List<String>> configs) {
  /** The guest whose configuration names its volume, snapshots included; empty when none does. */
  public Optional<VmId> user(VolumeId volume) {
    return volume
        .owner()
        .filter(owner -> configs.apply(owner).stream().anyMatch(text -> names(text, volume)));
  }

  private static boolean names(String config, VolumeId volume) {
    VolumeId own = volume.own();
    return Pattern.compile(
            "[ :=,]"
                + own.storage()
                + ":(([0-9]+/)?base(vol)?-[^/,\\s]+/)?"
                + Pattern.quote(own.name())
                + "(?=[,\\s]|$)")
        .matcher(config)
        .find();
  }
}
