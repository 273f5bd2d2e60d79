/** Changes of a node's network: prepared in a file of their own, then applied at once. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.host.network;
