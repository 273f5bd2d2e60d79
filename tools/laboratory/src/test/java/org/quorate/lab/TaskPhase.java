package org.quorate.lab;

/** A phase of a live migration or a disk move, delimited by two lines of its task log. */
enum TaskPhase {
  /** The target allocates the disks and starts its QEMU. */
  PREPARING(true, "on remote node", "copying to node", 200),
  /** The local disks are mirrored to the target. */
  COPYING(true, "copying to node", "all disk mirrors are in sync", 100),
  /** The memory is sent. */
  MEMORY(true, "all disk mirrors are in sync", "migration status: completed", 700),
  /** Both QEMUs are paused, and the configuration file is renamed. */
  HANDING_OVER(true, "migration status: completed", "moved the VM configuration to node", 3),
  /** The target resumes the guest, and the source stops its QEMU and frees its disks. */
  HANDED_OVER(true, "moved the VM configuration to node", "migration finished successfully", 100),
  /** A disk is mirrored to another storage of the same node. */
  MIRRORING(false, "virtio0: copying", "the mirror is in sync", 500),
  /** The configuration and QEMU switch to the copy, and the old volume is freed. */
  SWITCHING(false, "the mirror is in sync", "TASK ", 25);

  final boolean betweenNodes;
  final String firstLine;
  final String nextLine;

  /** About how long it lasts for the heartbeat guest. */
  final int usualMs;

  TaskPhase(boolean betweenNodes, String firstLine, String nextLine, int usualMs) {
    this.betweenNodes = betweenNodes;
    this.firstLine = firstLine;
    this.nextLine = nextLine;
    this.usualMs = usualMs;
  }
}
