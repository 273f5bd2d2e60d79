/** Creating and joining a cluster, Corosync links, the QDevice and certificates. */
@org.jspecify.annotations.NullMarked
package org.quorate.cluster;
