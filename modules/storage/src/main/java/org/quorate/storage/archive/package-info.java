/** Backups as files: what a guest's configuration says and what its disks hold. */
@org.jspecify.annotations.NullMarked
package org.quorate.storage.archive;
