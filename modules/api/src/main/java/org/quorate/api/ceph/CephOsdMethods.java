package org.quorate.api.ceph;

import static org.quorate.api.ceph.CommonMethods.MAY_CHANGE;
import static org.quorate.api.ceph.CommonMethods.NODE;
import static org.quorate.api.ceph.CommonMethods.get;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.ceph.CephNode;
import org.quorate.ceph.OsdVolumes;
import org.quorate.ceph.Osds;
import org.quorate.ceph.status.OsdStatus;
import org.quorate.model.InvalidInput;
import org.quorate.model.Quoted;

/** OSDs: Ceph's disks. */
final class CephOsdMethods {
  private static final String ALL = NODE + "/osd";
  private static final String ONE = ALL + "/{osdid}";
  private static final Type DEVICE = Type.matching("/[^\\p{Cntrl}]{1,255}");

  private final CephNode place;

  CephOsdMethods(CephNode place) {
    this.place = place;
  }

  /** An immediate action on an OSD. */
  private interface Act {
    void on(Osds osds, int id, Call call) throws IOException;
  }

  List<Method> methods() {
    List<Method> methods = new ArrayList<>();
    methods.add(get(ALL, "Ceph's OSDs by their hosts.", call -> new OsdStatus(place).tree()));
    methods.add(
        new Method(
            Verb.POST,
            ALL,
            "Make an OSD of a node's disk, which has to be empty.",
            Parameters.builder()
                .required("dev", DEVICE, "The disk: /dev/sdb")
                .optional("db_dev", DEVICE, "A faster disk or partition for its database")
                .optional("db_dev_size", Type.NUMBER, "How much of it, in GiB")
                .optional("wal_dev", DEVICE, "One for its write-ahead log")
                .optional("wal_dev_size", Type.NUMBER, "How much of it, in GiB")
                .optional(
                    "crush-device-class", Type.matching("[A-Za-z0-9_-]{1,40}"), "hdd, ssd, nvme, …")
                .optional("encrypted", Type.BOOLEAN, "Encrypt it")
                .optional("osds-per-device", Type.integer(1, 16), "Cut a fast disk for several")
                .build(),
            Permission.rootOnly(),
            this::create));
    methods.add(CommonMethods.index(ONE, "lv-info", "metadata"));
    methods.add(
        CommonMethods.audit(
            ONE + "/metadata",
            "What Ceph knows of an OSD.",
            call -> new OsdStatus(place).details(id(call))));
    methods.add(
        new Method(
            Verb.GET,
            ONE + "/lv-info",
            "The logical volume that an OSD of this node is on.",
            Parameters.builder()
                .optional("type", Type.oneOf("block", "db", "wal"), "Its data, or what is beside")
                .build(),
            CommonMethods.MAY_AUDIT,
            call -> new OsdVolumes(place).find(id(call), call.optional("type").orElse("block"))));
    methods.add(
        new Method(
            Verb.DELETE,
            ONE,
            "Remove a node's OSD, which has to be out and empty.",
            Parameters.builder().optional("cleanup", Type.BOOLEAN, "Empty its disk").build(),
            Permission.rootOnly(),
            call -> {
              int id = id(call);
              boolean cleanup = call.flag("cleanup", false);
              return call.tasks()
                  .start(
                      "cephdestroyosd",
                      "osd." + id,
                      call.user(),
                      log -> new Osds(place).destroy(id, cleanup, log))
                  .toString();
            }));
    methods.add(
        act("in", "Let Ceph place data on an OSD.", Parameters.none(), (o, id, call) -> o.in(id)));
    methods.add(
        act(
            "out",
            "Let Ceph copy an OSD's data to others.",
            Parameters.none(),
            (o, id, call) -> o.out(id)));
    methods.add(
        act(
            "scrub",
            "Have an OSD compare its copies with the others'.",
            Parameters.builder().optional("deep", Type.BOOLEAN, "Read all data").build(),
            (o, id, call) -> o.scrub(id, call.flag("deep", false))));
    return methods;
  }

  private Method act(String name, String description, Parameters parameters, Act act) {
    return new Method(
        Verb.POST, ONE + "/" + name, description, parameters, MAY_CHANGE, call -> done(act, call));
  }

  private @Nullable Object done(Act act, Call call) throws IOException {
    act.on(new Osds(place), id(call), call);
    return null;
  }

  private static int id(Call call) {
    return number(call.path("osdid"));
  }

  /** Parses an OSD's number from either notation: 3 or osd.3. */
  static int number(String name) {
    String typed = name.replaceFirst("^osd\\.", "");
    if (!typed.matches("[0-9]{1,6}")) {
      throw new InvalidInput("'" + Quoted.of(typed) + "' is no OSD: use its number");
    }
    return Integer.parseInt(typed);
  }

  private static double gib(Call call, String name) {
    return call.optional(name).map(Double::parseDouble).orElse(0.0);
  }

  private Object create(Call call) {
    Osds.Options wish =
        new Osds.Options(
            call.string("dev"),
            call.optional("db_dev"),
            call.optional("wal_dev"),
            gib(call, "db_dev_size"),
            gib(call, "wal_dev_size"),
            call.optional("crush-device-class"),
            call.flag("encrypted", false),
            call.integer("osds-per-device", 1));
    String disk = wish.device().replaceFirst("^/dev/", "").replaceAll("[^A-Za-z0-9_.-]", "_");
    return call.tasks()
        .start("cephcreateosd", disk, call.user(), log -> new Osds(place).create(wish, log))
        .toString();
  }
}
