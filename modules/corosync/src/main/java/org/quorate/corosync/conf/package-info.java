/**
 * Reads, edits and writes corosync.conf, preserving unknown content. The entry point is {@link
 * org.quorate.corosync.conf.CorosyncConf}.
 */
@NullMarked
package org.quorate.corosync.conf;

import org.jspecify.annotations.NullMarked;
