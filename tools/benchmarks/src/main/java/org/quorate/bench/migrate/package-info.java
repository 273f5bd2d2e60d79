/** Compares live migration between two nodes with bare QEMU and libvirt in the same run. */
@NullMarked
package org.quorate.bench.migrate;

import org.jspecify.annotations.NullMarked;
