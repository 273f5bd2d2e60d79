package org.quorate.fencing.barrier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.quorate.containment.hold.HoldRecords;
import org.quorate.containment.hold.StorageBarrier;
import org.quorate.linux.process.Program;

/** A storage server behind a bridge, and the kernel's clients of it. */
final class StorageServer {
  static final Duration LIMIT = Duration.ofMinutes(5);
  static final Path EXPORT = Path.of("/srv/held");
  private static final String TARGET =
      "iscsiadm --mode node --portal 192.0.2.2 --targetname iqn.2026-01.example:held ";

  private final Deque<AutoCloseable> undo = new ArrayDeque<>();

  static String sh(String line) throws IOException, InterruptedException {
    Program.Result result = Program.run(List.of("bash", "-ec", line), LIMIT);
    assertThat(result.exitCode()).as("%s: %s", line, result.errors()).isZero();
    return result.output().strip();
  }

  /** User-mode Linux has nftables only for bridges, where the same rules apply. */
  static StorageBarrier barrier(HoldRecords records) throws Exception {
    String family =
        sh(
            "nft --check 'table inet t { chain c { type filter hook output priority 0; }; }' && echo inet || echo bridge");
    return new NftBarrier(records, Path.of("/"), family);
  }

  void start() throws Exception {
    sh(
        """
        modprobe -a bridge veth nf_tables tcp_diag cifs iscsi_tcp sd_mod crc32c_generic
        mount --mkdir -t tmpfs held /srv/held
        truncate -s 8M /srv/held/lun
        ip netns add held
        ip link add held up type bridge
        ip address add 192.0.2.1/24 dev held
        ip link add held-port up master held type veth peer server address 02:00:00:00:00:02 netns held
        # A bridge's hook is below the neighbour's queue, which retransmissions would refill.
        ip neighbour add 192.0.2.2 lladdr 02:00:00:00:00:02 dev held
        """);
    undo.push(() -> sh("ip link delete held; ip netns delete held; umount --lazy " + EXPORT));
    String command =
        "ip netns exec held unshare --pid --fork --mount-proc modules/ha/src/test/host/storage-server "
            + EXPORT;
    Process server =
        new ProcessBuilder(command.split(" "))
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    undo.push(() -> {
      server.getOutputStream().close();
      assertThat(server.waitFor(LIMIT)).isTrue();
    });
    assertThat(server.inputReader().lines().anyMatch("ready"::equals)).isTrue();
  }

  Path nfs3() throws Exception {
    return mount("nfs3", "-t nfs -o vers=3,nolock 192.0.2.2:" + EXPORT);
  }

  Path nfs4() throws Exception {
    return mount("nfs4", "-t nfs -o vers=4.2,nconnect=2 192.0.2.2:/");
  }

  Path smb() throws Exception {
    return mount("smb", "-t cifs -o username=root,password=secret //192.0.2.2/vms");
  }

  private Path mount(String name, String arguments) throws Exception {
    Path point = Path.of("/mnt/pve/held-" + name);
    if (!Files.exists(point)) {
      sh("mount --mkdir " + arguments + " " + point);
      undo.push(() -> sh("umount --lazy " + point + "; rmdir " + point));
    }
    return point;
  }

  /** A device mapper volume on the iSCSI disk. */
  Path iscsi() throws Exception {
    Path volume = Path.of("/dev/mapper/held");
    if (Files.exists(volume)) {
      return volume;
    }
    sh(
        "mkdir -p /run/lock/iscsi; echo InitiatorName=iqn.2026-01.example:host >/etc/iscsi/initiatorname.iscsi");
    // At its exit it signals its process group.
    Process daemon = new ProcessBuilder("setsid", "iscsid", "--foreground").inheritIO().start();
    undo.push(() -> {
      daemon.destroy();
      assertThat(daemon.waitFor(LIMIT)).isTrue();
    });
    await().atMost(LIMIT).until(() -> sh("ss --unix --listening").contains("ISCSIADM"));
    sh(TARGET + "--op new; " + TARGET + "--login");
    undo.push(() -> sh(TARGET + "--logout; " + TARGET + "--op delete"));
    Path disk = Path.of("/dev/disk/by-path/ip-192.0.2.2:3260-iscsi-iqn.2026-01.example:held-lun-1");
    await().atMost(LIMIT).until(() -> Files.exists(disk));
    sh("dmsetup create held --table '0 2048 linear " + disk + " 0'; udevadm settle");
    undo.push(() -> sh("dmsetup remove --retry held"));
    return volume;
  }

  /** The link stays up, as when a switch further away fails. */
  void disconnect() throws Exception {
    sh("ip -netns held address flush dev server");
  }

  void reconnect() throws Exception {
    sh("ip -netns held address replace 192.0.2.2/24 dev server");
  }

  /** As after an outage that is longer than the NFSv4 lease. */
  void expireLease() throws Exception {
    sh(
        "ip netns exec held sh -ec 'mount -t nfsd nfsd /proc/fs/nfsd; echo expire | tee /proc/fs/nfsd/clients/*/ctl'");
  }

  void stop() throws Exception {
    for (AutoCloseable step : undo) {
      step.close();
    }
  }
}
