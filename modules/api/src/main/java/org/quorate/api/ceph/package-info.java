/** {@code /cluster/ceph} and {@code /nodes/{node}/ceph}: the nodes' own Ceph. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.ceph;
