/**
 * Explains the state machines' decisions in sentences: why services are where they are, what they
 * wait for, and what comes next. JDK only: no clock, file or thread.
 */
@org.jspecify.annotations.NullMarked
package org.quorate.ha.explain;
