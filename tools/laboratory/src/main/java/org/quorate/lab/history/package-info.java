/**
 * Histories of client operations during node failures, and the check of the file system's
 * guarantees. It does no I/O, so that the checker can itself be tested. The entry point is {@link
 * org.quorate.lab.history.Checker}.
 */
@NullMarked
package org.quorate.lab.history;

import org.jspecify.annotations.NullMarked;
