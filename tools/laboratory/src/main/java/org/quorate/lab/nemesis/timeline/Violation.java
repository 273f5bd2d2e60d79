package org.quorate.lab.nemesis.timeline;

/** A broken promise, and the observation that shows it. */
public record Violation(Promise promise, String what) {}
