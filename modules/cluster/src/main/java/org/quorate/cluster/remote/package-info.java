/** The port through which this module queries other nodes. */
@org.jspecify.annotations.NullMarked
package org.quorate.cluster.remote;
