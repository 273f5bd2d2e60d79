/** Replication to another cluster, compared with a bare TLS stream on the same link. */
@org.jspecify.annotations.NullMarked
package org.quorate.bench.remote;
