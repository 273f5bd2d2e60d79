/** The API methods for a node's status, settings, services, logs and shell. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.host;
