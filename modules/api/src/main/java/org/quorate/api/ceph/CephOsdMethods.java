package org.quorate.api.ceph;

import static org.quorate.api.ceph.CommonMethods.MAY_CHANGE;
import static org.quorate.api.ceph.CommonMethods.NODE;
import static org.quorate.api.ceph.CommonMethods.get;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Answering;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.ceph.CephNode;
import org.quorate.ceph.OsdVolumes;
import org.quorate.ceph.Osds;
import org.quorate.ceph.status.OsdDetails;
import org.quorate.ceph.status.OsdStatus;
import org.quorate.ceph.status.OsdTree;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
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
    methods.add(
        get(
            ALL,
            "List the Ceph OSDs by host.",
            Answering.with(OsdTree.class, call -> new OsdStatus(place).tree())));
    methods.add(
        new Method(
            Verb.POST,
            ALL,
            "Create an OSD on an empty disk of the node.",
            Parameters.builder()
                .required("dev", DEVICE, "Block device, such as /dev/sdb")
                .optional("db_dev", DEVICE, "Faster disk or partition for the OSD's DB")
                .optional(
                    "db_dev_size",
                    Type.NUMBER,
                    "Size to allocate on db_dev for the OSD's DB, in GiB")
                .optional(
                    "wal_dev", DEVICE, "Disk or partition for the OSD's write-ahead log (WAL)")
                .optional(
                    "wal_dev_size",
                    Type.NUMBER,
                    "Size to allocate on wal_dev for the OSD's WAL, in GiB")
                .optional(
                    "crush-device-class",
                    Type.matching("[A-Za-z0-9_-]{1,40}"),
                    "CRUSH device class: hdd, ssd, nvme, …")
                .optional("encrypted", Type.BOOLEAN, "Encrypt the OSD")
                .optional(
                    "osds-per-device",
                    Type.integer(1, 16),
                    "Number of OSDs to create on the disk; useful for fast disks")
                .build(),
            Permission.rootOnly(),
            this::create));
    methods.add(CommonMethods.index(ONE, "lv-info", "metadata"));
    methods.add(
        CommonMethods.audit(
            ONE + "/metadata",
            "Get an OSD's metadata.",
            Answering.with(OsdDetails.class, call -> new OsdStatus(place).details(id(call)))));
    methods.add(
        new Method(
            Verb.GET,
            ONE + "/lv-info",
            "Get the logical volume of an OSD on this node.",
            Parameters.builder()
                .optional(
                    "type",
                    Type.oneOf("block", "db", "wal"),
                    "Device type: block (data), db or wal")
                .build(),
            CommonMethods.MAY_AUDIT,
            call -> new OsdVolumes(place).find(id(call), call.optional("type").orElse("block"))));
    methods.add(
        new Method(
            Verb.DELETE,
            ONE,
            "Destroy an OSD, which must be out and empty.",
            Parameters.builder()
                .optional("cleanup", Type.BOOLEAN, "Also wipe the OSD's disk")
                .build(),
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
    methods.add(act("in", "Mark an OSD in.", Parameters.none(), (o, id, call) -> o.in(id)));
    methods.add(
        act(
            "out",
            "Mark an OSD out, so that its data is moved to other OSDs.",
            Parameters.none(),
            (o, id, call) -> o.out(id)));
    methods.add(
        act(
            "scrub",
            "Scrub an OSD.",
            Parameters.builder()
                .optional("deep", Type.BOOLEAN, "Run a deep scrub, which reads all data")
                .build(),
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
      throw new InvalidInput(
          Message.of(
              "ceph.osd.invalid-id",
              "'{id}' is not a valid OSD ID: use the OSD's number",
              Quoted.of(typed)));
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
