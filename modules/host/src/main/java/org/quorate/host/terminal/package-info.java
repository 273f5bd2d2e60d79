/** Pseudo-terminals for the shell of a node. */
@org.jspecify.annotations.NullMarked
package org.quorate.host.terminal;
