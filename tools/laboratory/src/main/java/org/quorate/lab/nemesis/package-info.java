/**
 * Injects faults into real nodes under load, and checks what their clients observed. {@link
 * org.quorate.lab.nemesis.NemesisRun} injects all fault types for minutes; {@link
 * org.quorate.lab.nemesis.KillRun} kills the daemon repeatedly.
 */
@NullMarked
package org.quorate.lab.nemesis;

import org.jspecify.annotations.NullMarked;
