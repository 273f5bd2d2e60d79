/** Creating and joining a cluster, Corosync links, the QDevice and certificates. */
package org.quorate.cluster;
