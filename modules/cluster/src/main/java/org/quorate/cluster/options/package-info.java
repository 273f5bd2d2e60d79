/** The option files of the cluster and of its nodes. */
@org.jspecify.annotations.NullMarked
package org.quorate.cluster.options;
