/** The clock offsets between hosts. The safety of guests does not depend on them. */
@org.jspecify.annotations.NullMarked
package org.quorate.cluster.clock;
