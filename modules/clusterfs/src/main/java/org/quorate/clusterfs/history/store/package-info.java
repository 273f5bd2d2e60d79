/**
 * The history on this node's disk. The entry point, {@link
 * org.quorate.clusterfs.history.store.History}, has its own thread, so that writers never wait for
 * it.
 */
@NullMarked
package org.quorate.clusterfs.history.store;

import org.jspecify.annotations.NullMarked;
