/** Holds a VM: pauses and suspends its processes, and resumes them. */
@org.jspecify.annotations.NullMarked
package org.quorate.ha.hold.vm;
