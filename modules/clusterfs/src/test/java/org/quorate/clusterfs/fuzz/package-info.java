/**
 * Fuzz tests of a node's external input: messages and databases. A normal build replays the
 * committed inputs; {@code JAZZER_FUZZ=1} searches for new ones (CONTRIBUTING.md).
 */
@NullMarked
package org.quorate.clusterfs.fuzz;

import org.jspecify.annotations.NullMarked;
