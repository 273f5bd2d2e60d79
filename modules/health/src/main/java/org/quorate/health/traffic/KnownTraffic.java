package org.quorate.health.traffic;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.quorate.firewall.rules.AddressRange;
import org.quorate.firewall.rules.Direction;
import org.quorate.model.io.DurableFile;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ReadLimit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/** The last reading of each source and the addresses of each name, which survive a reboot. */
record KnownTraffic(Map<String, Reading> sources, Map<String, HostNames.Known> names) {
  private static final Logger LOG = LoggerFactory.getLogger(KnownTraffic.class);

  KnownTraffic {
    sources = Map.copyOf(sources);
    names = Map.copyOf(names);
  }

  /** Empty if the file is missing or damaged. */
  static KnownTraffic load(Path file) {
    KnownTraffic none = new KnownTraffic(Map.of(), Map.of());
    try {
      return Objects.requireNonNullElse(
          JsonMapper.shared().readValue(ReadLimit.DEFAULT.readBytes(file), KnownTraffic.class),
          none);
    } catch (NoSuchFileException firstUse) {
      return none;
    } catch (IOException | JacksonException damaged) {
      LOG.warn("ignoring {}: {}", file, ErrorText.describe(damaged));
      return none;
    }
  }

  void save(Path file) throws IOException {
    DurableFile.write(file, JsonMapper.shared().writeValueAsBytes(this));
  }

  /** Empty for a name that has never resolved. Only outgoing traffic keeps earlier addresses. */
  List<AddressRange> addresses(String host, Direction direction) {
    HostNames.Known known = names.get(host);
    List<String> literals =
        known == null ? List.of(host) : direction == Direction.OUT ? known.all() : known.current();
    return literals.stream().flatMap(text -> AddressRange.parse(text).stream()).toList();
  }
}
