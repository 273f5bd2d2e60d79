/** Backups into a datastore, compared with restic and borg. */
@org.jspecify.annotations.NullMarked
package org.quorate.bench.backup;
