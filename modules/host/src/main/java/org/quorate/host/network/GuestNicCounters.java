package org.quorate.host.network;

/** The bytes that a guest's NIC has received and sent; empty if they cannot be read. */
public record GuestNicCounters(String vmid, String dev, String in, String out) {}
