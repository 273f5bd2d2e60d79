package org.quorate.ha.hold.driver;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.quorate.ha.hold.OwnerStamp;
import org.quorate.model.InvalidInput;
import org.quorate.model.ServiceId;
import org.quorate.model.config.Flag;
import org.quorate.model.io.DurableFile;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ReadLimit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The last {@link OwnerStamp} of each HA guest that was read under a lease. Thread-safe. */
public final class OwnerStamps {
  private static final Logger LOG = LoggerFactory.getLogger(OwnerStamps.class);

  private final Path file;

  /** Mirrors the file. An outdated or missing stamp only keeps its guest from resuming. */
  private volatile Map<ServiceId, OwnerStamp> stamps;

  /**
   * @param file survives this process but not a reboot: {@code /run/quorate/ha-stamps}
   */
  public OwnerStamps(Path file) {
    this.file = file;
    this.stamps = read(file);
  }

  public Optional<OwnerStamp> of(ServiceId guest) {
    return Optional.ofNullable(stamps.get(guest));
  }

  /** Replaces all stamps but those of the held guests. */
  synchronized void replace(Map<ServiceId, OwnerStamp> read, Set<ServiceId> held)
      throws IOException {
    Map<ServiceId, OwnerStamp> next = new TreeMap<>(read);
    held.forEach(guest -> next.compute(guest, (_, _) -> stamps.get(guest)));
    if (!next.equals(stamps)) {
      List<String> lines = new ArrayList<>();
      next.forEach((guest, stamp) ->
          lines.add(
              "%s %s %s %s %s"
                  .formatted(
                      guest,
                      stamp.inode(),
                      stamp.version(),
                      stamp.byThisNode(),
                      stamp.lockInode())));
      DurableFile.writeUnsynced(file, lines);
      stamps = next;
    }
  }

  private static Map<ServiceId, OwnerStamp> read(Path file) {
    Map<ServiceId, OwnerStamp> stamps = new TreeMap<>();
    try {
      for (String line :
          Files.exists(file) ? ReadLimit.DEFAULT.readLines(file) : List.<String>of()) {
        String[] words = line.split(" ", -1);
        stamps.put(
            ServiceId.parse(words[0]),
            new OwnerStamp(
                Long.parseLong(words[1]),
                Long.parseLong(words[2]),
                Flag.isOn(words[3]),
                Long.parseLong(words[4])));
      }
    } catch (IOException
        | InvalidInput
        | NumberFormatException
        | IndexOutOfBoundsException damaged) {
      LOG.warn(
          "cannot read {}, so held guests will not resume: {}", file, ErrorText.describe(damaged));
    }
    return stamps;
  }
}
