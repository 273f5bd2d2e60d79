/** The local resource manager: executes the master's decisions on its node. */
@org.jspecify.annotations.NullMarked
package org.quorate.ha.lrm;
