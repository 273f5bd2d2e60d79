/**
 * The HA manager's files below {@code /etc/pve}. They are read and written as plain files,
 * atomically and with a timeout, since the file system blocks during a membership change.
 */
@NullMarked
package org.quorate.ha.files;

import org.jspecify.annotations.NullMarked;
