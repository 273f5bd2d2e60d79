/** Backup archives, which contain a guest's configuration and disks. */
@org.jspecify.annotations.NullMarked
package org.quorate.storage.archive;
