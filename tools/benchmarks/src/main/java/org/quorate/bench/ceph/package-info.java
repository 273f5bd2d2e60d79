/** {@code ./bench ceph}: the failover of a guest whose node also runs Ceph's daemons. */
@org.jspecify.annotations.NullMarked
package org.quorate.bench.ceph;
