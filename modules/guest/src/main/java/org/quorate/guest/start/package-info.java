/** Whether this node has enough memory to start a VM. */
@org.jspecify.annotations.NullMarked
package org.quorate.guest.start;
