package org.quorate.storage.usage;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.quorate.model.Refused;
import org.quorate.model.UserId;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.storage.VolumeId;
import org.quorate.tree.FileLock;
import org.quorate.tree.Tree;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records who allocated a disk directly on a storage, as Packer does before it creates the guest.
 * No recovery frees such a disk. A pool user may take a VMID that has such disks of their own, but
 * not one with disks orphaned by an earlier guest.
 */
public record PreallocatedDisks(Tree tree, FileLock lock) {
  private static final Logger LOG = LoggerFactory.getLogger(PreallocatedDisks.class);

  /** Lines of {@code VMID VOLUME USER}, oldest first. */
  private static final String FILE = "priv/quorate-early-disks.cfg";

  /** A client creates the guest right after its disks, so older lines are of no use. */
  private static final int MAX_LINES = 1000;

  /** Records a disk that the user has just allocated. */
  public void add(VmId vmid, VolumeId disk, UserId user) {
    edit(lines -> {
      List<String> all = new ArrayList<>(lines);
      all.add(line(vmid, disk, user));
      return all.subList(Math.max(0, all.size() - MAX_LINES), all.size());
    });
  }

  /** As {@link #add}, for an administrator, who can allocate without quorum. */
  public void tryAdd(VmId vmid, VolumeId disk, UserId user) {
    try {
      add(vmid, disk, user);
    } catch (Refused unrecorded) {
      LOG.warn("cannot record who allocated '{}': {}", disk, ErrorText.describe(unrecorded));
    }
  }

  /** Whether the user, or one of the user's tokens, allocated the disk. */
  public boolean isOwn(VmId vmid, VolumeId disk, UserId user) throws IOException {
    return lines().contains(line(vmid, disk, user));
  }

  /**
   * Whether a user has allocated a disk of this name, in any format. The storage is ignored,
   * because it may have several IDs.
   */
  public static boolean includes(Tree tree, VolumeId disk) throws IOException {
    String name = disk.name().replaceFirst(".*/", "").replaceFirst("\\.(raw|qcow2)$", "");
    return Pattern.compile("[:/]" + Pattern.quote(name) + "[. ]")
        .matcher(tree.read(FILE).orElse(""))
        .find();
  }

  /** Drops the records of a VMID whose guest now exists, or no longer does. */
  public void forget(VmId vmid) throws IOException {
    String prefix = vmid + " ";
    if (lines().stream().anyMatch(line -> line.startsWith(prefix))) {
      edit(lines -> lines.stream().filter(line -> !line.startsWith(prefix)).toList());
    }
  }

  private static String line(VmId vmid, VolumeId disk, UserId user) {
    return vmid + " " + disk + " " + user.owner();
  }

  private List<String> lines() throws IOException {
    return tree.read(FILE).orElse("").lines().toList();
  }

  private void edit(UnaryOperator<List<String>> change) {
    lock.edit(
        FILE,
        () -> {
          tree.directories("priv");
          tree.write(FILE, String.join("\n", change.apply(lines())));
        });
  }
}
