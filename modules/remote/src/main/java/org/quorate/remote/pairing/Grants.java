package org.quorate.remote.pairing;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.quorate.model.Message;
import org.quorate.tree.remote.Mappings;
import org.quorate.tree.remote.NameMapping;

/**
 * What a cluster lets another cluster's guests use.
 *
 * @param guests whether it may create guests at all
 * @param anyBridge whether it may use every bridge, besides those in {@code bridges}
 */
public record Grants(
    boolean guests, List<String> storages, List<String> bridges, boolean anyBridge) {
  public Grants {
    storages = List.copyOf(storages);
    bridges = List.copyOf(bridges);
  }

  /** What is missing for guests that are sent with these mappings. */
  List<Message> missingFor(Mappings mappings) {
    List<Message> missing = new ArrayList<>();
    if (!guests) {
      missing.add(
          Message.of("remote.lacks-guests", "the token may not create guests (VM.Allocate)"));
    }
    if (storages.isEmpty()) {
      missing.add(
          Message.of(
              "remote.lacks-storages", "the token may use no storage (Datastore.AllocateSpace)"));
    }
    targets(mappings.storages())
        .filter(storage -> !storages.isEmpty() && !storages.contains(storage))
        .forEach(storage ->
            missing.add(
                Message.of(
                    "remote.lacks-storage",
                    "the token may not use storage '{storage}', only {allowed}",
                    storage,
                    storages)));
    targets(mappings.bridges())
        .filter(bridge -> !anyBridge && !bridges.contains(bridge))
        .forEach(bridge ->
            missing.add(
                Message.of(
                    "remote.lacks-bridge", "the token may not use bridge '{bridge}'", bridge)));
    return missing;
  }

  private static Stream<String> targets(NameMapping mapping) {
    return Stream.concat(mapping.pairs().values().stream(), mapping.others().stream()).distinct();
  }
}
