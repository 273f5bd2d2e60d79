package org.quorate.storage.node;

import java.util.Optional;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;

/** Which guest's configuration names a volume. */
@FunctionalInterface
public interface VolumeUses {
  /** Empty when no guest references it. */
  Optional<VmId> user(VolumeId volume);
}
