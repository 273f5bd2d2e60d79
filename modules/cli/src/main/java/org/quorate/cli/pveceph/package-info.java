/** {@code pveceph}: Ceph on the cluster's own nodes. */
@org.jspecify.annotations.NullMarked
package org.quorate.cli.pveceph;
