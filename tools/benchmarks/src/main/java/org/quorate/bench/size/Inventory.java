package org.quorate.bench.size;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import org.quorate.bench.clusterfs.FilledDatabase;
import org.quorate.model.GuestType;
import org.quorate.model.VmId;

/**
 * The cluster's guests, all under HA and spread evenly. A quarter of those on the nodes after pve1
 * are containers, and every tenth guest has a snapshot.
 */
record Inventory(int nodes, int size) {
  static final int FIRST_ID = 100;

  private static final String VM =
      """
      #Service %1$d of team %2$d. Contact: team%2$d@example.com
      agent: 1
      boot: order=scsi0;net0
      cores: 2
      cpu: x86-64-v2-AES
      ide2: none,media=cdrom
      memory: 2048
      meta: creation-qemu=9.2.0,ctime=1750000000
      name: service-%1$d.team%2$d.example.com
      net0: virtio=%3$s,bridge=vmbr0,tag=%4$d
      numa: 0
      ostype: l26
      scsi0: shared:%1$d/vm-%1$d-disk-0.qcow2,discard=on,iothread=1,size=32G
      scsi1: shared:%1$d/vm-%1$d-disk-1.qcow2,discard=on,iothread=1,size=200G
      scsihw: virtio-scsi-single
      smbios1: uuid=%5$s
      sockets: 1
      tags: production;team%2$d
      vmgenid: %5$s
      """;

  private static final String CONTAINER =
      """
      #Service %1$d of team %2$d. Contact: team%2$d@example.com
      arch: amd64
      cores: 2
      features: nesting=1
      hostname: service-%1$d.team%2$d.example.com
      memory: 1024
      mp0: shared:%1$d/vm-%1$d-disk-1.raw,mp=/srv,backup=1,size=50G
      net0: name=eth0,bridge=vmbr0,hwaddr=%3$s,ip=dhcp,tag=%4$d,type=veth
      ostype: debian
      rootfs: shared:%1$d/vm-%1$d-disk-0.raw,size=8G
      swap: 512
      tags: production;team%2$d
      unprivileged: 1
      """;

  private static final String STORAGES =
      """
      dir: shared
      \tpath /var/lib/quorate/shared
      \tcontent images,rootdir,backup
      \tshared 1
      """;

  private static final String BACKUP_JOB =
      """
      vzdump: weekly
      \tschedule sun 03:00
      \tall 1
      \tstorage shared
      """;

  /** The guests of a node, which is numbered from 1. */
  List<VmId> on(int node) {
    return IntStream.iterate(node - 1, index -> index < size, index -> index + nodes)
        .mapToObj(index -> new VmId(FIRST_ID + index))
        .toList();
  }

  private GuestType type(int index) {
    return index % nodes != 0 && index / nodes % 4 == 0 ? GuestType.CONTAINER : GuestType.VM;
  }

  /** Writes a node's database with all files. */
  void store(Path directory) throws IOException {
    try (FilledDatabase database = new FilledDatabase(directory)) {
      StringBuilder resources = new StringBuilder();
      for (int index = 0; index < size; index++) {
        GuestType type = type(index);
        int vmid = FIRST_ID + index;
        database.add(
            "nodes/pve%d/%s/%d.conf".formatted(1 + index % nodes, type.directory(), vmid),
            config(type, vmid).getBytes(UTF_8));
        resources.append(
            "%s: %d\n\tstate started\n\tmax_restart 2\n\n".formatted(type.serviceType(), vmid));
      }
      database.add("ha/resources.cfg", resources.toString().getBytes(UTF_8));
      database.add("storage.cfg", STORAGES.getBytes(UTF_8));
      database.add("jobs.cfg", BACKUP_JOB.getBytes(UTF_8));
      // A bare node has no watchdog of its own, and must never open the host's.
      database.add("quorate.cfg", "ha: watchdog=none\n".getBytes(UTF_8));
    }
  }

  private static String config(GuestType type, int vmid) {
    Random random = new Random(vmid);
    String options =
        (type == GuestType.VM ? VM : CONTAINER)
            .formatted(
                vmid,
                vmid % 40,
                "BC:24:11:00:%02X:%02X".formatted(vmid >> Byte.SIZE, vmid & 0xff),
                100 + vmid % 40,
                new UUID(random.nextLong(), random.nextLong()));
    return vmid % 10 != 0
        ? options
        : options + "parent: upgrade\n\n[upgrade]\n" + options + "snaptime: 1760000000\n";
  }
}
