/** Files of options, a line each: those of the whole cluster and of a node. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.options;
