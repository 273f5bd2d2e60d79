/** Changes carried out in a running QEMU. */
@org.jspecify.annotations.NullMarked
package org.quorate.guest.hotplug.qmp;
