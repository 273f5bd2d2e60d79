/** Reports on Ceph's daemons, OSDs and pools, with the field names of Proxmox VE's API. */
@org.jspecify.annotations.NullMarked
package org.quorate.ceph.status;
