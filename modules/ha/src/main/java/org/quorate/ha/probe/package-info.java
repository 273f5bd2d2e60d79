/**
 * Health checks of running guests: strikes, restarts, relocation and rate limits; pure decisions.
 */
@org.jspecify.annotations.NullMarked
package org.quorate.ha.probe;
