/** The cluster's corosync.conf, its locks, and the quorum check before each change. */
@org.jspecify.annotations.NullMarked
package org.quorate.cluster.config;
