/** The results of backups: their records and notifications. */
@NullMarked
package org.quorate.health.backup;

import org.jspecify.annotations.NullMarked;
