/** Drives the alerts and incidents on the cluster's reporting node. */
@NullMarked
package org.quorate.health.events;

import org.jspecify.annotations.NullMarked;
