package org.quorate.api.lxc;

import static org.quorate.api.lxc.ContainerParameters.CONTAINER;

import java.io.IOException;
import java.util.List;
import org.quorate.api.Answering;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.guests.BandwidthLimit;
import org.quorate.api.guests.GuestDiskMethods;
import org.quorate.api.guests.GuestTasks;
import org.quorate.api.rights.VolumeRights;
import org.quorate.container.config.MountPoint;
import org.quorate.container.disks.ContainerDisks;
import org.quorate.container.files.ContainerStore;
import org.quorate.model.Message;
import org.quorate.model.VmId;
import org.quorate.model.config.DriveKeys;
import org.quorate.operations.tasks.TaskBody;

/** The methods for a container's volumes. Those that Proxmox VE has only as commands are root's. */
record VolumeMethods(ContainerStore configs, ContainerDisks disks, BandwidthLimit speed)
    implements MethodSet {
  private static final String MOUNTED = DriveKeys.MOUNT_POINT.pattern();
  private static final Type MOUNTED_KEY = Type.matching(MOUNTED);
  private static final Type ANY_KEY = Type.matching(MOUNTED + "|unused(0|[1-9][0-9]{0,2})");
  private static final String OWN = CONTAINER + "/quorate/";
  private static final String VOLUME = "volume";
  private static final String STORAGE = "storage";
  private static final String TARGET = "target-vmid";
  private static final String TARGET_KEY = "target-volume";
  private static final String TARGET_DIGEST = "target-digest";

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.PUT,
            CONTAINER + "/resize",
            "Increase the size of a volume and its file system.",
            GuestDiskMethods.size(
                    ContainerParameters.digest(Parameters.builder())
                        .required("disk", MOUNTED_KEY, "Volume: rootfs or mpN"))
                .build(),
            volumeIn("disk"),
            call -> shared().resize(call)),
        new Method(
            Verb.POST,
            CONTAINER + "/move_volume",
            "Move a volume to another storage, or reassign it to another container.",
            ContainerParameters.digest(BandwidthLimit.declare(Parameters.builder()))
                .required(VOLUME, ANY_KEY, "Volume: rootfs, mpN or unusedN")
                .optional(STORAGE, Type.STORAGE, "Target storage")
                .optional(
                    "delete",
                    Type.BOOLEAN,
                    "Delete the source volume instead of keeping it as unused")
                .optional(TARGET, Type.VMID, "Container to reassign the volume to")
                .optional(
                    TARGET_KEY, ANY_KEY, "Key in the target container (default: the same key)")
                .optional(
                    TARGET_DIGEST,
                    Type.text(40),
                    "Reject the change if the target container's configuration no longer has this digest")
                .build(),
            volumeIn(VOLUME)
                .and(
                    Permission.on("/storage/{storage}", VolumeRights.SPACE).ifGiven(STORAGE),
                    Permission.on("/vms/{target-vmid}", "VM.Config.Disk").ifGiven(TARGET)),
            this::move),
        new Method(
            Verb.GET,
            OWN + "df",
            "Get the usage of the container's file systems.",
            Parameters.none(),
            Permission.rootOnly(),
            Answering.withList(MountUsage.class, this::df)),
        new Method(
            Verb.POST,
            OWN + "fsck",
            "Check the file system of a stopped container's volume.",
            Parameters.builder()
                .optional("device", MOUNTED_KEY, "Volume: rootfs (default) or mpN")
                .optional("force", Type.BOOLEAN, "Also check a file system that is marked as clean")
                .build(),
            Permission.rootOnly(),
            call ->
                task(
                    call,
                    "vzfsck",
                    log ->
                        disks.fsck(
                            call.vmid(),
                            call.optional("device").orElse(MountPoint.ROOTFS),
                            call.flag("force", false),
                            log))),
        new Method(
            Verb.POST,
            OWN + "fstrim",
            "Discard the unused blocks of the container's volumes.",
            Parameters.builder()
                .optional("ignore-mountpoints", Type.BOOLEAN, "Only trim the root file system")
                .build(),
            Permission.rootOnly(),
            call ->
                task(
                    call,
                    "vzfstrim",
                    log -> disks.fstrim(call.vmid(), call.flag("ignore-mountpoints", false), log))),
        new Method(
            Verb.POST,
            OWN + "mount",
            "Mount a stopped container's file systems on the host, and lock the container.",
            Parameters.none(),
            Permission.rootOnly(),
            call ->
                task(
                    call,
                    "vzmount",
                    log ->
                        log.line(
                            "mounted CT %s in '%s'"
                                .formatted(call.vmid(), disks.mount(call.vmid(), log))))),
        // The configuration may have moved to another node while the tree was mounted here.
        new Method(
            Verb.POST,
            OWN + "unmount",
            "Unmount the container's file systems from the host, and unlock the container.",
            Parameters.none(),
            Permission.rootOnly(),
            call -> GuestTasks.start(call, "vzumount", log -> disks.unmount(call.vmid()))),
        new Method(
            Verb.POST,
            "/nodes/{node}/quorate/container-rescan",
            "Rescan the storages and update the volume sizes and unused volumes of the node's containers.",
            Parameters.builder()
                .optional("vmid", Type.VMID, "Only rescan this container")
                .optional("dryrun", Type.BOOLEAN, "Only show what would change")
                .build(),
            Permission.rootOnly(),
            call -> shared().rescan(call, "vzrescan", call.optional("vmid").map(VmId::parse))));
  }

  /** The right to change the option that a parameter names. */
  private Permission volumeIn(String parameter) {
    return Permission.on(ContainerMethods.PATH, "VM.Config.Disk")
        .and(
            Permission.guarded(
                OptionRights.TEXT + ", for the option named in `" + parameter + "`",
                call ->
                    OptionRights.of(call, configs)
                        .requireUnreserved(configs.require(call.vmid()), call.string(parameter))));
  }

  private GuestDiskMethods shared() {
    return new GuestDiskMethods(configs, disks, speed);
  }

  private Object move(Call call) throws IOException {
    for (String parameter : List.of(TARGET_KEY, TARGET_DIGEST)) {
      if (call.optional(TARGET).isEmpty() && call.optional(parameter).isPresent()) {
        throw ApiException.parameter(
            parameter,
            Message.of(
                "container.reassignment-only-option",
                "Only a reassignment takes this option: add target-vmid."));
      }
    }
    return shared().move(call, "move_volume", VOLUME);
  }

  private List<MountUsage> df(Call call) throws IOException, InterruptedException {
    return disks.df(call.vmid()).stream()
        .map(one ->
            new MountUsage(
                one.mount().key(),
                one.mount().source(),
                one.mount().path(),
                one.size(),
                one.used(),
                one.available()))
        .toList();
  }

  private Object task(Call call, String type, TaskBody body) throws IOException {
    configs.require(call.vmid());
    return GuestTasks.start(call, type, body);
  }
}
