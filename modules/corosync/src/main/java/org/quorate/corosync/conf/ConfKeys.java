package org.quorate.corosync.conf;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.model.config.Flag;

/** The settings of a corosync.conf under their names in the running Corosync (cmap_keys(7)). */
public final class ConfKeys {
  /** The sections that Corosync keeps as they are written. */
  public static final List<String> SECTIONS =
      List.of("logging", "nodelist", "quorum", "system", "totem");

  /** Corosync drops other keys of an interface, or derives them from the node list. */
  private static final String LINK_OPTION =
      "knet_(link_priority|ping_interval|ping_timeout|pong_count|transport)|mcastport";

  /** Keys that Corosync and the QDevice client never set by themselves. */
  private static final Pattern ONLY_FROM_FILE =
      Pattern.compile(
          "(totem|system)\\.\\w+|nodelist\\.node\\.\\d+\\.(name|ring\\d_addr)"
              + "|quorum\\.(two_node|wait_for_all|last_man_standing|auto_tie_breaker|device\\.model)");

  /** Options that votequorum(5) reads only at its start, although cmap shows a reloaded value. */
  public static final List<String> START_OPTIONS =
      List.of("wait_for_all", "last_man_standing", "auto_tie_breaker", "allow_downscale");

  /** Precedes such an option in the key that says, with 0 or 1, whether it is in effect. */
  public static final String FLAGS = "flags.";

  private ConfKeys() {}

  /** The keys of the file; of a repeated one, the last value. */
  public static SortedMap<String, String> of(CorosyncConf conf) {
    SortedMap<String, String> keys = new TreeMap<>();
    ConfItem.Section root = conf.root();
    SECTIONS.forEach(name -> put(keys, name, root.merged(name).keys()));
    ConfItem.Section device = root.merged("quorum").merged("device");
    put(keys, "quorum.device", device.keys());
    put(keys, "quorum.device.net", device.merged("net").keys());
    List<ConfItem.Section> nodes = root.merged("nodelist").sections("node").toList();
    for (int i = 0; i < nodes.size(); i++) {
      put(keys, "nodelist.node." + i, nodes.get(i).keys());
    }
    for (ConfItem.Section link : root.merged("totem").sections("interface").toList()) {
      String number = link.value("linknumber").or(() -> link.value("ringnumber")).orElse("0");
      put(
          keys,
          "totem.interface." + normalized(number),
          link.keys().filter(key -> key.name().matches(LINK_OPTION)));
    }
    return keys;
  }

  /** The names of the keys in which a running Corosync differs from the file. */
  public static SortedSet<String> differing(CorosyncConf conf, Map<String, String> running) {
    SortedMap<String, String> wanted = of(conf);
    SortedSet<String> differing =
        Stream.concat(
                wanted.keySet().stream(),
                running.keySet().stream().filter(ONLY_FROM_FILE.asMatchPredicate()))
            .filter(key ->
                !wanted.getOrDefault(key, "").equals(normalized(running.getOrDefault(key, ""))))
            .collect(Collectors.toCollection(TreeSet::new));
    for (String option : START_OPTIONS) {
      String implied =
          option.equals("wait_for_all") ? wanted.getOrDefault("quorum.two_node", "0") : "0";
      String flag = running.get(FLAGS + option);
      if (flag != null
          && Flag.isOff(flag) != Flag.isOff(wanted.getOrDefault("quorum." + option, implied))) {
        differing.add("quorum." + option);
      }
    }
    return differing;
  }

  private static void put(Map<String, String> all, String section, Stream<ConfItem.Key> keys) {
    keys.forEach(key -> all.put(section + "." + key.name(), normalized(key.value())));
  }

  /** Numbers lose their sign and leading zeros; other text is compared as far as it is ASCII. */
  private static String normalized(String value) {
    return value.replaceFirst("^\\+?0*(?=\\d+$)", "").replaceAll("\\P{ASCII}+", "?");
  }
}
