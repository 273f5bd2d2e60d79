/** The parts of /etc/pve and of its shared files that limited accounts cannot fill. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.reserve;
