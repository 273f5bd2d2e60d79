/**
 * An operator's work with fence devices: configuration, checks, switching nodes, confirming a loss,
 * drills.
 */
@org.jspecify.annotations.NullMarked
package org.quorate.ha.manage.fence;
