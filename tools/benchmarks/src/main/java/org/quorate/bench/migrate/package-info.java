/** Live migration between two nodes, beside a bare QEMU and libvirt in the same run. */
@NullMarked
package org.quorate.bench.migrate;

import org.jspecify.annotations.NullMarked;
