package org.quorate.offsite.visit;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorate.model.VmId;
import org.quorate.model.json.StoredJson;
import org.quorate.tree.Mount;
import org.quorate.tree.batch.ReplicatedWrite;
import org.quorate.tree.remote.GuestIdentity;
import org.quorate.tree.remote.Mappings;
import org.quorate.tree.remote.SenderState;
import tools.jackson.core.JacksonException;

/**
 * How a guest has arrived from another cluster. An option that is still as it arrived returns to
 * the place that it came from; any other follows the present configuration and the mappings.
 *
 * @param places by option; none for one that has itself returned, so that the way out always
 *     follows the mappings
 * @param schedule of the other cluster's job, like {@code rate}; empty text for none
 */
public record Visit(String identity, Map<String, Place> places, String schedule, String rate) {

  /** Below {@code /etc/pve}. */
  public static final String DIRECTORY = "remote-replication";

  /** Follows the guest's ID in the name of its file. */
  public static final String SUFFIX = ".visit";

  /**
   * Values of {@link MappedParts}.
   *
   * @param back where the mappings led at the arrival; null if the clusters were not paired in that
   *     direction
   */
  record Place(String there, String here, @Nullable String back) {
    Place {
      Stream.of(there, here).forEach(Objects::requireNonNull);
    }

    boolean isUnchanged(String now, Mappings mappings) {
      return here.equals(now) && (back == null || back.equals(MappedParts.mapped(now, mappings)));
    }
  }

  public Visit {
    Stream.of(identity, schedule, rate).forEach(Objects::requireNonNull);
    places = Map.copyOf(places);
  }

  /**
   * @param here the placement of the arrived guest
   * @param back this cluster's mappings for the other one
   */
  public static Visit of(
      GuestIdentity guest, SenderState sender, Map<String, String> here, Optional<Mappings> back) {
    Map<String, Place> places = new TreeMap<>();
    here.forEach((key, place) -> {
      String there = sender.placement().get(key);
      if (there != null && !sender.returning().containsKey(key)) {
        places.put(
            key,
            new Place(there, place, back.map(to -> MappedParts.mapped(place, to)).orElse(null)));
      }
    });
    return new Visit(guest.value(), places, sender.schedule(), sender.rate());
  }

  /** {@link SenderState#returning} for a guest with this placement. */
  public Map<String, String> returning(Map<String, String> now, Mappings mappings) {
    Map<String, String> returning = new TreeMap<>();
    now.forEach((key, value) -> {
      Place place = places.get(key);
      if (place != null && place.isUnchanged(value, mappings)) {
        returning.put(key, place.there());
      }
    });
    return returning;
  }

  /** A damaged file, or that of an earlier guest with the ID, counts as none. */
  public static Optional<Visit> read(Path etcPve, VmId vmid, GuestIdentity guest)
      throws IOException {
    try {
      return Mount.file(file(etcPve, vmid))
          .map(file -> StoredJson.read(file.text(), Visit.class))
          .filter(visit -> visit.identity.equals(guest.value()));
    } catch (JacksonException | IllegalArgumentException damaged) {
      return Optional.empty();
    }
  }

  public void write(Path etcPve, VmId vmid) throws IOException {
    Files.createDirectories(etcPve.resolve(DIRECTORY));
    ReplicatedWrite.replace(
        file(etcPve, vmid), StoredJson.text(this).getBytes(StandardCharsets.UTF_8));
  }

  private static Path file(Path etcPve, VmId vmid) {
    return etcPve.resolve(DIRECTORY).resolve(vmid + SUFFIX);
  }
}
