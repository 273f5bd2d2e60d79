package org.quorate.api.disks;

import java.util.List;
import org.quorate.api.Answering;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.host.disks.PhysicalDisk;
import org.quorate.host.disks.PhysicalDisks;
import org.quorate.host.disks.SmartData;

/** {@code /nodes/{node}/disks}: lists a node's disks and their health, and wipes them. */
final class LocalDiskMethods implements MethodSet {
  static final String DISKS = "/nodes/{node}/disks";
  static final Type DEVICE = Type.matching("/dev/[A-Za-z0-9/._:+@-]{1,200}");

  private final PhysicalDisks disks;

  LocalDiskMethods(PhysicalDisks disks) {
    this.disks = disks;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.GET,
            DISKS + "/list",
            "List a node's local disks and their usage.",
            Parameters.builder()
                .optional("include-partitions", Type.BOOLEAN, "Include partitions")
                .optional("skipsmart", Type.BOOLEAN, "Skip the SMART health check")
                .optional(
                    "type",
                    Type.oneOf("unused", "journal_disks"),
                    "Only list unused disks, or disks with free space for Ceph journals")
                .build(),
            Permission.on("/nodes/{node}", "Sys.Audit").or(Permission.on("/", "Sys.Audit")),
            Answering.withList(
                PhysicalDisk.class,
                call ->
                    disks.list(
                        call.optional("type").orElse(""),
                        call.flag("include-partitions", false),
                        !call.flag("skipsmart", false)))),
        new Method(
            Verb.GET,
            DISKS + "/smart",
            "Get a disk's SMART data.",
            Parameters.builder()
                .required("disk", DEVICE, "/dev/sdb")
                .optional("healthonly", Type.BOOLEAN, "Only return the overall health status")
                .build(),
            Permission.on("/", "Sys.Audit"),
            Answering.with(
                SmartData.class,
                call -> disks.smart(call.string("disk"), call.flag("healthonly", false)))),
        new Method(
            Verb.POST,
            DISKS + "/initgpt",
            "Initialize an unused disk with an empty GPT partition table.",
            Parameters.builder()
                .required("disk", DEVICE, "/dev/sdb")
                .optional("uuid", Type.matching("[0-9A-Fa-f-]{36}"), "UUID of the partition table")
                .build(),
            Permission.on("/", "Sys.Modify"),
            call ->
                DiskParameters.start(
                    call, disks.initGpt(call.string("disk"), call.optional("uuid")))),
        new Method(
            Verb.PUT,
            DISKS + "/wipedisk",
            "Wipe an unused disk or partition. All data on it is lost.",
            Parameters.builder().required("disk", DEVICE, "/dev/sdb").build(),
            Permission.rootOnly(),
            call -> DiskParameters.start(call, disks.wipe(call.string("disk")))));
  }
}
