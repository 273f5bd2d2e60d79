/**
 * Node selection for services, and rebalancing of running services.
 *
 * <p>{@link NodeSelection} chooses nodes, and {@link Rebalancing} balances load. JDK only: no
 * clock, file or thread.
 */
@org.jspecify.annotations.NullMarked
package org.quorate.ha.placement;
