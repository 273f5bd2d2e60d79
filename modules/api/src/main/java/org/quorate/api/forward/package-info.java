/** Forwards requests to other nodes' APIs over mutual TLS. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.forward;
