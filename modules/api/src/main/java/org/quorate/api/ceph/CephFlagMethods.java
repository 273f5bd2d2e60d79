package org.quorate.api.ceph;

import static org.quorate.api.ceph.CommonMethods.MAY_CHANGE;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.quorate.api.Answering;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.Parameters;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.ceph.CephNode;
import org.quorate.ceph.OsdFlags;
import org.quorate.model.Message;

/** Ceph's flags, which suspend some of its activities, for example during node maintenance. */
final class CephFlagMethods {
  private static final String PATH = "/cluster/ceph/flags";

  private static final Map<String, Message> FLAGS = OsdFlags.descriptions();

  record CephFlag(String name, Message description, boolean value) {}

  private final OsdFlags flags;

  CephFlagMethods(CephNode place) {
    this.flags = new OsdFlags(place);
  }

  List<Method> methods() {
    Parameters.Builder all = Parameters.builder();
    FLAGS.forEach((flag, meaning) -> all.optional(flag, Type.BOOLEAN, meaning.text()));
    return List.of(
        CommonMethods.audit(
            PATH, "List the Ceph OSD flags.", Answering.withList(CephFlag.class, call -> flags())),
        new Method(
            Verb.PUT,
            PATH,
            "Set or unset several flags; flags that are not specified remain unchanged.",
            all.build(),
            MAY_CHANGE,
            this::changed),
        CommonMethods.audit(
            PATH + "/{flag}",
            "Get the state of a flag.",
            call -> flags.set().contains(flag(call.path("flag"))) ? 1 : 0),
        new Method(
            Verb.PUT,
            PATH + "/{flag}",
            "Set or unset a flag.",
            Parameters.builder().required("value", Type.BOOLEAN, "New state of the flag").build(),
            MAY_CHANGE,
            call -> {
              flags.change(flag(call.path("flag")), call.flag("value", false));
              return null;
            }));
  }

  private static String flag(String name) {
    if (!FLAGS.containsKey(name)) {
      throw ApiException.parameter(
          "flag", Message.of("ceph.unknown-flag", "use {flags}", FLAGS.keySet()));
    }
    return name;
  }

  private Object changed(Call call) {
    Map<String, Boolean> wanted = new LinkedHashMap<>();
    call.all().keySet().stream()
        .filter(FLAGS::containsKey)
        .forEach(flag -> wanted.put(flag, call.flag(flag, false)));
    return call.tasks()
        .start("cephsetflags", "", call.user(), log -> flags.changeAll(wanted, log))
        .toString();
  }

  private List<CephFlag> flags() throws IOException {
    Set<String> set = flags.set();
    return FLAGS.entrySet().stream()
        .map(flag -> new CephFlag(flag.getKey(), flag.getValue(), set.contains(flag.getKey())))
        .toList();
  }
}
