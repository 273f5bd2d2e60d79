/**
 * The nodes' status values, addresses and statistics (docs/internals/pmxcfs-protocol.md, section
 * 10).
 */
@org.jspecify.annotations.NullMarked
package org.quorate.clusterfs.kvstore;
