package org.quorate.host.hardware;

/** A type of mediated device, and how many more of it can be created. */
public record MediatedType(String type, int available, String name, String description) {}
