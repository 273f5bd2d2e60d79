/** LUNs of an iSCSI target: through the host's initiator, or opened by QEMU itself. */
@org.jspecify.annotations.NullMarked
package org.quorate.storage.iscsi;
