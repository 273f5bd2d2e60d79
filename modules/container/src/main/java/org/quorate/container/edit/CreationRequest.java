package org.quorate.container.edit;

import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.quorate.container.config.MountPoint;
import org.quorate.container.setup.Credentials;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;

/**
 * What a new container is made from.
 *
 * @param template a volume of content type {@code vztmpl}, or an absolute path, which only root may
 *     name
 * @param options as the administrator wrote them
 * @param storage for the volumes that name no storage; empty for {@code local}
 * @param force replace a stopped container of this node that has the ID
 * @param bytesPerSecond the rate at which the template is read; 0 is without limit
 */
public record CreationRequest(
    VmId vmid,
    String template,
    Map<String, String> options,
    Optional<StorageId> storage,
    Credentials credentials,
    boolean force,
    boolean ignoreUnpackErrors,
    long bytesPerSecond) {
  private static final StorageId DEFAULT_STORAGE = new StorageId("local");
  private static final String DEFAULT_ROOT_GIB = "4";

  public CreationRequest {
    options = Map.copyOf(options);
  }

  /** A request with only a template and options. */
  public static CreationRequest of(VmId vmid, String template, Map<String, String> options) {
    return new CreationRequest(
        vmid, template, options, Optional.empty(), Credentials.NONE, false, false, 0);
  }

  /** The options with a {@code rootfs}, and with the storage before each size that has none. */
  public SortedMap<String, String> volumeOptions() {
    SortedMap<String, String> all = new TreeMap<>(options);
    all.putIfAbsent(MountPoint.ROOTFS, DEFAULT_ROOT_GIB);
    all.replaceAll((key, value) ->
        MountPoint.isKey(key)
            ? value.replaceFirst(
                "(^|,)((?:volume=)?)([0-9]+(?:\\.[0-9]+)?)(?=,|$)",
                "$1$2" + storage.orElse(DEFAULT_STORAGE) + ":$3")
            : value);
    return all;
  }

  /** The options are left out: {@code env} can hold passwords. */
  @Override
  public String toString() {
    return "CT " + vmid + " from " + template;
  }
}
