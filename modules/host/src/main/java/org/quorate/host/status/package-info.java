/** The host's CPU, memory, disk and network usage, read from procfs. */
@org.jspecify.annotations.NullMarked
package org.quorate.host.status;
