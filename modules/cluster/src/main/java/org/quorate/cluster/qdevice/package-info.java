/** The QDevice: an external host whose vote breaks a tie between two partitions. */
@org.jspecify.annotations.NullMarked
package org.quorate.cluster.qdevice;
