/** {@code quorate fence}: the nodes' fence devices and power. */
@org.jspecify.annotations.NullMarked
package org.quorate.cli.fence;
