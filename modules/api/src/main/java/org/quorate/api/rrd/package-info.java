/** The history of figures: what a minute was like, and how minutes become years. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.rrd;
