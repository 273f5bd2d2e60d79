/** Processes of this node as its kernel shows them. */
@org.jspecify.annotations.NullMarked
package org.quorate.model.process;
