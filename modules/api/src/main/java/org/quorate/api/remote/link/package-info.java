/** Calls and tunnels between two clusters, over TLS on the API port. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.remote.link;
