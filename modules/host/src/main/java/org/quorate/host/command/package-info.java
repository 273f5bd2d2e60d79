/** Runs the host's programs. */
@org.jspecify.annotations.NullMarked
package org.quorate.host.command;
