/**
 * What the current state of the nodes means for HA: running guests, evacuation, probe results and
 * failover capacity.
 */
@org.jspecify.annotations.NullMarked
package org.quorate.ha.manage.live;
