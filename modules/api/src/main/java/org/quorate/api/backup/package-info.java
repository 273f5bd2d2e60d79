/** The API methods for backups and backup jobs. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.backup;
