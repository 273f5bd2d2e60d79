package org.quorate.guest.bulk.shutdown;

import java.util.SortedSet;
import org.quorate.model.ServiceId;

/** A rule of HA's start order: {@code resources} start after those in {@code after}. */
public record StartDependency(SortedSet<ServiceId> resources, SortedSet<ServiceId> after) {}
