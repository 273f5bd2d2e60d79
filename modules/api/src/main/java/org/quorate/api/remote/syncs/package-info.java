/** The methods of replication to another cluster: its jobs, and the receiving side. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.remote.syncs;
