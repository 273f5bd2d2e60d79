package org.quorate.bench.migrate;

/** Where a migrated guest has its disk. */
enum DiskLayout {
  /** The peer: no disk is copied. */
  SHARED("shared storage", "shared:0.25,format=qcow2"),
  REPLICATED_QCOW2("replicated, qcow2", "own:0.25,format=qcow2"),
  REPLICATED_RAW("replicated, raw", "own:0.25,format=raw"),
  LOCAL("local, copied", "own:0.25,format=qcow2");

  private final String label;
  private final String drive;

  DiskLayout(String label, String drive) {
    this.label = label;
    this.drive = drive;
  }

  /** Its name in the report. */
  String label() {
    return label;
  }

  /** The value of the drive's option. */
  String drive() {
    return drive;
  }

  boolean isReplicated() {
    return this == REPLICATED_QCOW2 || this == REPLICATED_RAW;
  }
}
