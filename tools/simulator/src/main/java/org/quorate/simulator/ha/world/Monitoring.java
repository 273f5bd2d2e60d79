package org.quorate.simulator.ha.world;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.quorate.ha.impairment.Facility;
import org.quorate.ha.impairment.ImpairmentSettings;
import org.quorate.model.ServiceId;

/**
 * The configuration of a run with impairments.
 *
 * @param bridges that each guest uses; all guests also use the one storage
 */
public record Monitoring(ImpairmentSettings settings, Map<ServiceId, List<String>> bridges) {
  /** Nodes monitor at most their storage. */
  public static final Monitoring NONE = new Monitoring(ImpairmentSettings.REPORT_ONLY, Map.of());

  public Monitoring {
    bridges = Map.copyOf(bridges);
  }

  public boolean isEnabled() {
    return !bridges.isEmpty();
  }

  /** The guest's storage and uplinks. */
  public List<Facility> needs(ServiceId guest) {
    return Stream.concat(
            Stream.of(Facilities.STORAGE),
            bridges.getOrDefault(guest, List.of()).stream().map(Facility::uplink))
        .toList();
  }

  /** The same and the hardware: all that the guest may be moved for. */
  public List<Facility> concerns(ServiceId guest) {
    return Stream.concat(needs(guest).stream(), Stream.of(Facilities.HARDWARE)).toList();
  }

  public long graceMs(Facility facility) {
    return settings.graceSeconds(facility.kind()) * 1000L;
  }

  @Override
  public String toString() {
    return "impairments " + new TreeMap<>(settings.values()) + " " + new TreeMap<>(bridges);
  }
}
