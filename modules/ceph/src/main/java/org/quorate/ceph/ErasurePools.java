package org.quorate.ceph;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.config.PropertyString;
import tools.jackson.databind.JsonNode;

/**
 * Erasure-coded pools, which store data and coding chunks instead of replicas: less space, more
 * CPU. RBD keeps its image metadata in a companion replicated pool. Source: Ceph's manual, "Erasure
 * code".
 */
public final class ErasurePools {
  /** Ceph's type code for an erasure-coded pool. */
  private static final int ERASURE = 3;

  private static final List<String> DATA_SETTINGS =
      List.of("pg_num", "pg_num_min", "pg_autoscale_mode", "target_size", "target_size_ratio");

  private final CephNode place;
  private final Pools pools;

  public ErasurePools(CephNode place) {
    this.place = place;
    pools = new Pools(place);
  }

  /**
   * The erasure code parameters.
   *
   * @param parts k: the data chunks of each object
   * @param checks m: the number of chunks that may be lost
   * @param domain the failure domain: host, osd, …
   * @param profile an existing profile, instead of the other parameters
   */
  public record Code(
      int parts,
      int checks,
      String domain,
      Optional<String> deviceClass,
      Optional<String> profile) {
    private static final int MOST = 32;

    /** Reads {@code k=4,m=2,failure-domain=host,device-class=ssd} or {@code profile=NAME}. */
    public static Code parse(String text) {
      PropertyString all = PropertyString.parse(text, "k");
      for (String key : all.asMap().keySet()) {
        if (!List.of("k", "m", "failure-domain", "device-class", "profile").contains(key)) {
          throw new InvalidInput(
              Message.of(
                  "ceph.erasure.unknown-option",
                  "unknown erasure-coding option '{key}': use for example k=4,m=2",
                  key));
        }
      }
      Optional<String> profile = word(all, "profile");
      return new Code(
          profile.isPresent() ? 0 : number(all, "k", 2),
          profile.isPresent() ? 0 : number(all, "m", 1),
          word(all, "failure-domain").orElse("host"),
          word(all, "device-class"),
          profile);
    }

    private static int number(PropertyString all, String key, int least) {
      String text = all.get(key).orElse("");
      int number = text.matches("[0-9]{1,2}") ? Integer.parseInt(text) : 0;
      if (number < least || number > MOST) {
        throw new InvalidInput(
            Message.of(
                "ceph.erasure.out-of-range",
                "erasure-coding requires '{key}' between {least} and {most}, for example k=4,m=2",
                key,
                least,
                MOST));
      }
      return number;
    }

    private static Optional<String> word(PropertyString all, String key) {
      Optional<String> word = all.get(key);
      if (word.isPresent() && !word.get().matches("[A-Za-z0-9][A-Za-z0-9_.-]{0,79}")) {
        throw new InvalidInput(
            Message.of(
                "ceph.erasure.invalid-value",
                "erasure-coding: '{key}' must consist of letters and digits",
                key));
      }
      return word;
    }
  }

  /** The name of the data pool. */
  public static String data(String name) {
    return name + "-data";
  }

  /** The name of the replicated metadata pool, which is RBD's primary pool. */
  public static String metadata(String name) {
    return name + "-metadata";
  }

  /**
   * Creates both pools.
   *
   * @param settings size, min_size and crush_rule apply to the replicated pool
   */
  public void create(
      String name, Code code, Map<String, String> settings, String application, Progress progress)
      throws IOException {
    long hosts = ReplicaCheck.settled(place, code.parts() + code.checks(), progress).hosts();
    if (code.domain().equals("host") && hosts < code.parts() + code.checks()) {
      throw new InvalidInput(
          Message.of(
              "ceph.erasure.too-few-hosts",
              "k={k},m={m} needs OSDs on {needed} hosts, found {hosts}: create more with 'pveceph osd create', or use smaller values",
              code.parts(),
              code.checks(),
              (code.parts() + code.checks()),
              hosts));
    }
    Map<String, String> copied = new LinkedHashMap<>(settings);
    Map<String, String> cut = new LinkedHashMap<>(settings);
    copied.keySet().removeAll(List.of("pg_num", "pg_num_min", "target_size", "target_size_ratio"));
    copied.put("pg_num", "32");
    cut.keySet().retainAll(DATA_SETTINGS);
    pools.create(metadata(name), copied, application, progress);
    boolean whole = false;
    try {
      String profile = code.profile().isPresent() ? code.profile().get() : profile(name, code);
      String groups = settings.getOrDefault("pg_num", "128");
      cut.remove("pg_num");
      place.ceph("osd", "pool", "create", data(name), groups, groups, "erasure", profile);
      place.ceph("osd", "pool", "set", data(name), "allow_ec_overwrites", "true");
      pools.set(data(name), cut, false);
      place.ceph("osd", "pool", "application", "enable", data(name), application);
      whole = true;
    } finally {
      if (!whole) {
        undo(name, code);
      }
    }
    progress.line("created erasure-coded pool '" + data(name) + "'");
  }

  private void undo(String name, Code code) throws IOException {
    for (JsonNode pool : place.json("osd", "pool", "ls", "detail")) {
      String made = pool.path("pool_name").asString("");
      if (made.equals(data(name)) || made.equals(metadata(name))) {
        pools.delete(made);
      }
    }
    place.ceph("osd", "crush", "rule", "rm", data(name));
    if (code.profile().isEmpty()) {
      place.ceph("osd", "erasure-code-profile", "rm", data(name));
    }
  }

  private String profile(String name, Code code) throws IOException {
    List<String> command =
        new ArrayList<>(List.of("osd", "erasure-code-profile", "set", data(name)));
    command.add("k=" + code.parts());
    command.add("m=" + code.checks());
    command.add("crush-failure-domain=" + code.domain());
    code.deviceClass().ifPresent(one -> command.add("crush-device-class=" + one));
    place.ceph(command.toArray(String[]::new));
    return data(name);
  }

  /** Whether a pool, as reported by Ceph, is erasure-coded. */
  static boolean is(JsonNode pool) {
    return pool.path("type").asInt(1) == ERASURE;
  }

  /** Removes the rule and the profile of a removed pool, unless another pool uses them. */
  void forget(JsonNode pool, Progress progress) throws IOException {
    String profile = pool.path("erasure_code_profile").asString("");
    if (!is(pool) || profile.isEmpty() || profile.equals("default")) {
      return;
    }
    for (JsonNode other : place.json("osd", "pool", "ls", "detail")) {
      if (other.path("erasure_code_profile").asString("").equals(profile)) {
        progress.line("keeping erasure-code profile '" + profile + "': another pool uses it");
        return;
      }
    }
    place.ceph("osd", "crush", "rule", "rm", pool.path("pool_name").asString(""));
    place.ceph("osd", "erasure-code-profile", "rm", profile);
    progress.line("removed erasure-code profile '" + profile + "'");
  }
}
