/** Tasks: long-running work with a UPID, a log file and a result, in Proxmox VE's file formats. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.tasks;
