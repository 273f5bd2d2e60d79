/**
 * Epochs, which determine the cluster's authoritative changes. A quorate membership opens a
 * numbered epoch that a majority has promised on disk; a change is acknowledged when a majority
 * holds it on disk; of two trees the one with the later epoch wins. {@link
 * org.quorate.clusterfs.epoch.Epochs} has the rules, and docs/internals/design/0006 the reasons.
 */
@NullMarked
package org.quorate.clusterfs.epoch;

import org.jspecify.annotations.NullMarked;
