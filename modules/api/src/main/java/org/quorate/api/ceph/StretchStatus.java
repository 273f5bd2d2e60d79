package org.quorate.api.ceph;

import java.util.List;
import org.quorate.model.Message;

/**
 * Whether Ceph is in stretch mode, or what enabling it takes.
 *
 * @param tiebreaker the monitor outside both sites; empty unless there is exactly one
 * @param missing the unmet prerequisites
 */
public record StretchStatus(
    boolean enabled, String tiebreaker, List<Message> missing, List<String> steps) {}
