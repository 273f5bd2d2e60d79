/** Pools: guests and storages that are given and listed together. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.pools;
