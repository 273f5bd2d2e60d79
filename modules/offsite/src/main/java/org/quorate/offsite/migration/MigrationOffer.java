package org.quorate.offsite.migration;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.VmId;
import org.quorate.storage.DiskFormat;
import org.quorate.tree.identity.GuestUid;
import org.quorate.tree.remote.GuestDefinition;
import org.quorate.tree.remote.GuestIdentity;
import org.quorate.tree.remote.Mappings;
import org.quorate.tree.remote.NameMapping;
import org.quorate.tree.remote.SenderState;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The source's request that the target prepares for a guest.
 *
 * @param identity new for each migration, which it also identifies
 * @param vmid the guest's ID on the target
 * @param volumes by option
 * @param method see {@link GuestSender#method}
 * @param start whether the target starts the guest
 */
record MigrationOffer(
    GuestIdentity identity,
    long generation,
    GuestDefinition guest,
    VmId vmid,
    Mappings mappings,
    Map<String, OfferedVolume> volumes,
    String method,
    Map<String, String> details,
    boolean start,
    boolean allowUnfiltered) {
  /** A container has 513 volumes at most. */
  private static final int MAX_ENTRIES = 1024;

  MigrationOffer inGeneration(long claimed) {
    return new MigrationOffer(
        identity, claimed, guest, vmid, mappings, volumes, method, details, start, allowUnfiltered);
  }

  String json() {
    ObjectNode json =
        JsonMapper.shared()
            .createObjectNode()
            .put("identity", identity.value())
            .put("generation", generation)
            .put("type", guest.type().apiName())
            .put("source-vmid", guest.vmid().toString())
            .put("config", guest.config())
            .put("ha", guest.highlyAvailable())
            .put("vmid", vmid.toString())
            .put("storages", mappings.storages().toString())
            .put("bridges", mappings.bridges().toString())
            .put("method", method)
            .put("start", start)
            .put("filtered", guest.sender().filtered())
            .put("allow-unfiltered", allowUnfiltered);
    guest.firewall().ifPresent(rules -> json.put("firewall", rules));
    guest.sender().guest().ifPresent(uid -> json.put("guest", uid.value()));
    ObjectNode sizes = json.putObject("volumes");
    volumes.forEach((key, volume) ->
        sizes
            .putObject(key)
            .put("bytes", volume.bytes())
            .put("needed-bytes", volume.neededBytes())
            .put("format", volume.format().word()));
    ObjectNode more = json.putObject("details");
    details.forEach(more::put);
    return json.toString();
  }

  /** Reads untrusted text. */
  static MigrationOffer parse(String text) {
    try {
      JsonNode json = JsonMapper.shared().readTree(text);
      Map<String, OfferedVolume> volumes = new TreeMap<>();
      for (Map.Entry<String, JsonNode> entry : entries(json.path("volumes"))) {
        JsonNode volume = entry.getValue();
        String format = volume.path("format").stringValue();
        volumes.put(
            entry.getKey(),
            new OfferedVolume(
                volume.path("bytes").longValue(),
                volume.path("needed-bytes").longValue(),
                DiskFormat.SUBVOL.word().equals(format)
                    ? DiskFormat.SUBVOL
                    : DiskFormat.parse(string(volume, "format"))));
      }
      return new MigrationOffer(
          new GuestIdentity(string(json, "identity")),
          json.path("generation").longValue(),
          new GuestDefinition(
              GuestType.ofApiName(string(json, "type")).orElseThrow(MigrationOffer::invalid),
              VmId.parse(string(json, "source-vmid")),
              string(json, "config"),
              json.has("firewall") ? Optional.of(string(json, "firewall")) : Optional.empty(),
              json.path("ha").booleanValue(),
              SenderState.ofMigration(json.path("filtered").booleanValue(false))
                  .of(GuestUid.parse(json.path("guest").asString("")))),
          VmId.parse(string(json, "vmid")),
          new Mappings(
              NameMapping.parse(string(json, "storages")),
              NameMapping.parse(string(json, "bridges"))),
          volumes,
          string(json, "method"),
          strings(json.path("details")),
          json.path("start").booleanValue(),
          json.path("allow-unfiltered").booleanValue(false));
    } catch (JacksonException damaged) {
      throw invalid();
    }
  }

  /** An untrusted object whose values are strings. */
  static Map<String, String> strings(JsonNode object) {
    Map<String, String> all = new TreeMap<>();
    entries(object).forEach(entry -> all.put(entry.getKey(), string(object, entry.getKey())));
    return all;
  }

  private static Set<Map.Entry<String, JsonNode>> entries(JsonNode object) {
    if (object.size() > MAX_ENTRIES) {
      throw invalid();
    }
    return object.properties();
  }

  private static String string(JsonNode object, String key) {
    if (!object.path(key).isString()) {
      throw invalid();
    }
    return object.path(key).stringValue();
  }

  static InvalidInput invalid() {
    return new InvalidInput(
        Message.of(
            "remote-migration.invalid-message",
            "the other cluster sent an invalid description of the migration: update both clusters to the same release"));
  }
}
