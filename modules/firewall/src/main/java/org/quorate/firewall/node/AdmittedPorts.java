package org.quorate.firewall.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.firewall.rules.GuestInterface;
import org.quorate.model.VmId;
import org.quorate.model.io.DurableFile;
import org.quorate.model.io.ErrorText;
import org.quorate.tree.Mount;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.json.JsonMapper;

/**
 * The ports of the guests that start or run here, from before they join a bridge until their
 * release. They are kept in {@code /run}, one file for each guest. Thread-safe.
 */
final class AdmittedPorts {
  private static final Logger LOG = LoggerFactory.getLogger(AdmittedPorts.class);

  private final Path directory;
  private final Map<VmId, List<GuestInterface>> ports = new HashMap<>();

  /** The guests whose file still lists a released port. */
  private final Set<VmId> unsaved = new HashSet<>();

  AdmittedPorts(Path directory) throws IOException {
    this.directory = directory;
    for (String name : Mount.listNames(directory)) {
      if (VmId.isValid(name)) {
        LocalFiles.read(directory.resolve(name), GuestInterface[].class)
            .ifPresent(saved -> ports.put(VmId.parse(name), List.of(saved)));
      }
    }
  }

  /** Each round asks, and so repeats the writes that have failed. */
  synchronized Map<VmId, List<GuestInterface>> all() {
    unsaved.removeIf(this::save);
    return new HashMap<>(ports);
  }

  synchronized List<GuestInterface> of(VmId vmid) {
    return ports.getOrDefault(vmid, List.of());
  }

  /** Returns the ports that these replace. */
  synchronized List<GuestInterface> add(VmId vmid, List<GuestInterface> added) throws IOException {
    Map<Boolean, List<GuestInterface>> replaced =
        of(vmid).stream()
            .collect(
                Collectors.partitioningBy(
                    old -> added.stream().anyMatch(port -> port.index() == old.index())));
    set(
        vmid,
        Stream.concat(replaced.getOrDefault(false, List.of()).stream(), added.stream()).toList());
    return replaced.getOrDefault(true, List.of());
  }

  /** Removes the ports that match and restores others; returns whether any matched. */
  synchronized boolean remove(
      VmId vmid, Predicate<GuestInterface> which, List<GuestInterface> restored) {
    if (of(vmid).stream().noneMatch(which)) {
      return false;
    }
    List<GuestInterface> rest =
        Stream.concat(of(vmid).stream().filter(which.negate()), restored.stream()).toList();
    try {
      set(vmid, rest);
    } catch (IOException failed) {
      LOG.warn(
          "cannot record the release of the ports of guest {}, trying again: {}",
          vmid,
          ErrorText.describe(failed));
      ports.compute(vmid, (_, _) -> rest.isEmpty() ? null : rest);
      unsaved.add(vmid);
    }
    return true;
  }

  private boolean save(VmId vmid) {
    try {
      set(vmid, of(vmid));
      return true;
    } catch (IOException stillFailing) {
      return false;
    }
  }

  private void set(VmId vmid, List<GuestInterface> all) throws IOException {
    Path file = directory.resolve(vmid.toString());
    if (all.isEmpty()) {
      ports.remove(vmid);
      Files.deleteIfExists(file);
    } else {
      DurableFile.writeUnsynced(file, JsonMapper.shared().writeValueAsString(all));
      ports.put(vmid, all);
    }
  }
}
