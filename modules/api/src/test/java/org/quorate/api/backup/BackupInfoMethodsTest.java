package org.quorate.api.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.api.MethodTable;
import org.quorate.api.TasksAtOnce;
import org.quorate.api.Verb;
import org.quorate.backup.job.BackupJobList;
import org.quorate.cluster.status.ClusterResource;
import org.quorate.cluster.status.ReportedGuest;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.model.config.GuestSummary;
import org.quorate.model.json.JsonData;
import org.quorate.tree.SectionFile;
import org.quorate.tree.Tree;

/** Guests that no backup job covers are reported. */
class BackupInfoMethodsTest {
  private static final String CONTAINER =
      "rootfs: tank:subvol-102-disk-0\nmp0: tank:subvol-102-disk-1,mp=/a\nmp1: /srv,mp=/b,backup=1\n";

  @TempDir private Path directory;

  private List<Integer> uncovered(String... jobs) throws IOException {
    Object answer = answer("/cluster/backup-info/not-backed-up", jobs);
    assertThat(answer).isInstanceOf(List.class);
    return ((List<?>) answer).stream().map(row -> (Integer) ((Map<?, ?>) row).get("vmid")).toList();
  }

  private @Nullable Object answer(String path, String... jobs) throws IOException {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < jobs.length; i++) {
      text.append("vzdump: job").append(i).append("\n\tschedule 02:00\n");
      jobs[i].lines().forEach(line -> text.append('\t').append(line).append('\n'));
      text.append('\n');
    }
    Files.writeString(directory.resolve("jobs.cfg"), text);
    BackupInfoMethods methods =
        new BackupInfoMethods(
            new SectionFile(
                new Tree(directory, Tree.LIMIT), (file, edit) -> edit.call(), "jobs.cfg"),
            call ->
                IntStream.of(100, 101, 102)
                    .<Map<String, Object>>mapToObj(vmid ->
                        Map.of(
                            "type",
                            vmid == 102 ? "lxc" : "qemu",
                            "vmid",
                            vmid,
                            "name",
                            "a",
                            "node",
                            "node" + vmid))
                    .<ClusterResource>map(row -> JsonData.read(row, ReportedGuest.class))
                    .toList(),
            vmid ->
                GuestSummary.parse(
                    vmid.equals(new VmId(102))
                        ? CONTAINER
                        : "scsi0: local:100/vm-100-disk-0.raw,size=1G\n"
                            + "scsi1: local:100/vm-100-disk-1.raw,backup=0\n"
                            + "ide2: none,media=cdrom\nsata0: local:iso/a.iso,media=cdrom\n"),
            pool -> pool.equals("web") ? List.of(new VmId(101)) : List.of());
    return new MethodTable(List.of(methods))
        .answer(Verb.GET, path, Map.of(), new TasksAtOnce(new NodeName("node1"), List.of()));
  }

  @Test
  void onlyJobsThatRunCount() throws IOException {
    assertThat(uncovered()).containsExactly(100, 101, 102);
    assertThat(uncovered("all 1\nexclude 102")).containsExactly(102);
    assertThat(uncovered("all 1\nnode node100", "pool web")).containsExactly(102);
    assertThat(uncovered("vmid 100,102", "all 1\nenabled 0")).containsExactly(101);
    assertThat(uncovered("all 1\nbwlimit much")).containsExactly(100, 101, 102);
  }

  @Test
  void aJobThatCannotRunCoversNobody() throws IOException {
    Files.writeString(
        directory.resolve("storage.cfg"),
        """
        pbs: server
        \tcontent backup

        dir: disks
        \tpath /disks
        \tcontent images

        dir: off
        \tpath /off
        \tcontent backup
        \tdisable

        dir: one
        \tpath /one
        \tcontent backup
        \tnodes node101
        """);
    for (String storage : List.of("server", "disks", "off", "gone")) {
      assertThat(uncovered("all 1\nstorage " + storage)).as(storage).hasSize(3);
    }
    assertThat(uncovered("all 1\nstorage one")).containsExactly(100, 102);
    assertThat(uncovered("all 1\nstorage one\nenabled maybe")).hasSize(3);
    Files.writeString(
        directory.resolve("jobs.cfg"), "vzdump: x\n\tall 1\n\tstorage one\n\tschedule never\n");
    assertThat(BackupJobList.notices(new Tree(directory, Tree.LIMIT)))
        .singleElement()
        .asString()
        .contains("'x' cannot run", "schedule");
  }

  @Test
  void jobsTakenOverFromProxmoxVeCount() throws IOException {
    assertThat(uncovered("exclude 102")).containsExactly(102);
    assertThat(uncovered("all 1\nscript /bin/hook\ntmpdir /tmp")).isEmpty();
    Files.writeString(directory.resolve("vzdump.cron"), "0 2 * * * root vzdump 100 101\n");
    assertThat(uncovered()).containsExactly(102);
  }

  @Test
  void aJobNamesTheDisksThatItSaves() throws IOException {
    assertThat(answer("/cluster/backup/job0/included_volumes", "vmid 100"))
        .asString()
        .contains("id=100", "id=scsi0, name=local:100/vm-100-disk-0.raw, included=1")
        .contains(
            "id=scsi1, name=local:100/vm-100-disk-1.raw, included=0, reason=excluded by backup=0")
        .contains("id=sata0, name=local:iso/a.iso, included=0")
        .doesNotContain("id=101", "ide2");
  }

  @Test
  void aJobNamesTheMountPointsThatItSaves() throws IOException {
    assertThat(answer("/cluster/backup/job0/included_volumes", "vmid 102"))
        .asString()
        .contains("type=lxc", "id=rootfs, name=tank:subvol-102-disk-0, included=1")
        .contains("id=mp0, name=tank:subvol-102-disk-1, included=0")
        .contains("id=mp1, name=/srv, included=0, reason=not a storage volume");
  }
}
