/** Operating system settings, systemd units, the journal and the system report. */
@org.jspecify.annotations.NullMarked
package org.quorate.host.system;
