/**
 * {@code /cluster/ha/**}: HA resources, their status and its reasons. The methods edit the files
 * that {@code quorate-ha} reads and never call that daemon, so they also work while it is down.
 */
@NullMarked
package org.quorate.api.ha;

import org.jspecify.annotations.NullMarked;
