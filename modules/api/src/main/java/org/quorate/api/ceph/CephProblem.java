package org.quorate.api.ceph;

import org.quorate.model.Message;

/**
 * A failed health check of Ceph.
 *
 * @param check Ceph's name for it, such as {@code OSD_DOWN}
 * @param severity error or warning
 * @param summary Ceph's own text
 */
public record CephProblem(String check, String severity, String summary, Message remedy) {}
