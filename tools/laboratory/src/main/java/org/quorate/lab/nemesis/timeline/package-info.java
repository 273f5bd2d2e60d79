/** What hosts and guests did during one fault, and the checks on it. Nothing here does I/O. */
@NullMarked
package org.quorate.lab.nemesis.timeline;

import org.jspecify.annotations.NullMarked;
