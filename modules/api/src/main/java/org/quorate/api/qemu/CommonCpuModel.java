package org.quorate.api.qemu;

import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;

/**
 * The best CPU model that all nodes support.
 *
 * @param lacking by node, the flags that it lacks for the next model
 * @param silent the nodes that did not report their flags
 */
public record CommonCpuModel(
    String type, String next, SortedMap<String, SortedSet<String>> lacking, List<String> silent) {}
