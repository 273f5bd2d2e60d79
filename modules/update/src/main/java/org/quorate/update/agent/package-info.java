/** Carries out the part of a rolling update that concerns this node. */
@NullMarked
package org.quorate.update.agent;

import org.jspecify.annotations.NullMarked;
