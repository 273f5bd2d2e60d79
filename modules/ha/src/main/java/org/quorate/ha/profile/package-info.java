/**
 * Chooses the cluster's HA timing and gives the reason: the profile, its lease and its watchdog.
 * Pure.
 */
@org.jspecify.annotations.NullMarked
package org.quorate.ha.profile;
