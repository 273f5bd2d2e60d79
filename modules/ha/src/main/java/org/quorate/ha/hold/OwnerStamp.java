package org.quorate.ha.hold;

/**
 * The state of a guest's configuration file in this node's directory, and of this node's agent
 * lock. Every move and every write of the file changes its version, whichever program makes it.
 *
 * @param inode the version of {@code /etc/pve} at which the file was created or last replaced
 * @param version that of its last change
 * @param byThisNode this node made that change
 * @param lockInode that at which this node acquired its agent lock; 0 if it does not hold it
 */
public record OwnerStamp(long inode, long version, boolean byThisNode, long lockInode) {
  /**
   * Whether the guest has been this node's ever since the earlier stamp. An operation that was in
   * progress here may have replaced the file, which would hide a move. That counts only if the lock
   * was never lost, so that no master can have moved the guest.
   */
  public boolean continues(OwnerStamp earlier) {
    boolean unchanged =
        inode == earlier.inode && version == earlier.version && byThisNode == earlier.byThisNode;
    boolean replacedHere = byThisNode && inode == version;
    return unchanged || (replacedHere && lockInode != 0 && lockInode == earlier.lockInode);
  }
}
