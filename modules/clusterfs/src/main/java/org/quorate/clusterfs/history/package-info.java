/**
 * The history of file changes: author, time and previous content. {@link
 * org.quorate.clusterfs.history.Revisions} merges a program's writes into one revision, {@code
 * history.store} stores revisions on this node's disk, and {@code history.proc} identifies the
 * writer.
 */
@NullMarked
package org.quorate.clusterfs.history;

import org.jspecify.annotations.NullMarked;
