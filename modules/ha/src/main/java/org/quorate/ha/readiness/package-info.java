/** Guest readiness: the probe definitions, and the interface that runs them. */
@org.jspecify.annotations.NullMarked
package org.quorate.ha.readiness;
