/** Encrypted connections to servers that no authority of the cluster vouches for. */
@org.jspecify.annotations.NullMarked
package org.quorate.model.tls;
