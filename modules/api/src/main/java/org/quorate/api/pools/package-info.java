/** Resource pools: groups of guests and storages that share permissions. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.pools;
