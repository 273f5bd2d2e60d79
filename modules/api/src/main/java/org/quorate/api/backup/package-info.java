/** Backups: made at once or by jobs, and which of them stay. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.backup;
