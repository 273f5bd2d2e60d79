package org.quorate.api.ceph;

import static org.quorate.api.ceph.Answers.MAY_CHANGE;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.Parameters;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.ceph.Place;

/** Flags: what Ceph is told to leave undone, such as while a node is worked on. */
final class CephFlagMethods {
  private static final String PATH = "/cluster/ceph/flags";

  /** Source: docs.ceph.com, "Health checks", OSDMAP_FLAGS. */
  private static final Map<String, String> FLAGS = new LinkedHashMap<>();

  static {
    FLAGS.put("nobackfill", "Backfilling of PGs is suspended.");
    FLAGS.put("nodeep-scrub", "Deep scrubbing is disabled.");
    FLAGS.put("nodown", "Reports of failed OSDs are ignored.");
    FLAGS.put("noin", "OSDs that were taken out stay out when they start.");
    FLAGS.put("noout", "OSDs that are down stay in: nothing is copied elsewhere.");
    FLAGS.put("norebalance", "Data is not moved to balance it.");
    FLAGS.put("norecover", "Recovery of PGs is suspended.");
    FLAGS.put("noscrub", "Scrubbing is disabled.");
    FLAGS.put("notieragent", "Cache tiering is suspended.");
    FLAGS.put("noup", "OSDs that start are not taken as up.");
    FLAGS.put("pause", "Nothing is read or written.");
  }

  private final Place place;

  CephFlagMethods(Place place) {
    this.place = place;
  }

  List<Method> methods() {
    Parameters.Builder all = Parameters.builder();
    FLAGS.forEach((flag, meaning) -> all.optional(flag, Type.BOOLEAN, meaning));
    return List.of(
        Answers.audit(PATH, "What Ceph is told to leave undone.", call -> flags()),
        new Method(
            Verb.PUT,
            PATH,
            "Set flags and take flags away; those that are not named stay as they are.",
            all.build(),
            MAY_CHANGE,
            this::changed),
        Answers.audit(
            PATH + "/{flag}",
            "Whether a flag is set.",
            call -> set().contains(flag(call.path("flag"))) ? 1 : 0),
        new Method(
            Verb.PUT,
            PATH + "/{flag}",
            "Set a flag or take it away.",
            Parameters.builder().required("value", Type.BOOLEAN, "Whether it is set").build(),
            MAY_CHANGE,
            call -> {
              change(flag(call.path("flag")), call.flag("value", false));
              return null;
            }));
  }

  private static String flag(String name) {
    if (!FLAGS.containsKey(name)) {
      throw ApiException.parameter("flag", "use " + String.join(", ", FLAGS.keySet()));
    }
    return name;
  }

  private void change(String flag, boolean wanted) throws IOException {
    place.ceph("osd", wanted ? "set" : "unset", flag);
  }

  /** Those that are as wanted already are left alone, so that the log tells what changed. */
  private Object changed(Call call) {
    Map<String, Boolean> wanted = new LinkedHashMap<>();
    call.all().keySet().stream()
        .filter(FLAGS::containsKey)
        .forEach(flag -> wanted.put(flag, call.flag(flag, false)));
    return call.tasks()
        .start(
            "cephsetflags",
            "",
            call.user(),
            log -> {
              Set<String> before = set();
              for (Map.Entry<String, Boolean> one : wanted.entrySet()) {
                if (before.contains(one.getKey()) != one.getValue()) {
                  change(one.getKey(), one.getValue());
                  log.line((one.getValue() ? "set " : "took away ") + one.getKey());
                }
              }
            })
        .toString();
  }

  private Set<String> set() throws IOException {
    String flags = place.json("osd", "dump").path("flags").asString("");
    Set<String> set = new HashSet<>(Arrays.asList(flags.split(",")));
    if (set.contains("pauserd") || set.contains("pausewr")) {
      set.add("pause");
    }
    return set;
  }

  private Object flags() throws IOException {
    Set<String> set = set();
    List<Map<String, Object>> rows = new ArrayList<>();
    FLAGS.forEach(
        (name, description) ->
            rows.add(
                Map.of(
                    "name",
                    name,
                    "description",
                    description,
                    "value",
                    set.contains(name) ? 1 : 0)));
    return rows;
  }
}
