/** The commands: runs repeated from their seeds, and machines compared with recordings. */
@org.jspecify.annotations.NullMarked
package org.quorate.simulator;
