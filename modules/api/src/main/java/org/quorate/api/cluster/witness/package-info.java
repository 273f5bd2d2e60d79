/** The witness of a cluster: a host that gives its vote to one side when the nodes fall apart. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.cluster.witness;
