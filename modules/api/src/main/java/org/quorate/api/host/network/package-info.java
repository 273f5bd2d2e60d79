/** The API methods for a node's network configuration. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.host.network;
