/** Starting and shutting down all guests of a node: by REST, as the host boots, and as it ends. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.bulk;
