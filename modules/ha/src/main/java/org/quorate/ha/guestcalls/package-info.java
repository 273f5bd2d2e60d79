/** Starts, stops and migrates guests through quorate-api, and detects which ones run. */
@NullMarked
package org.quorate.ha.guestcalls;

import org.jspecify.annotations.NullMarked;
