package org.quorate.ha.manage.fence;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.quorate.model.NodeName;

/**
 * What a power command or a fencing drill did. It names either switches or a watchdog.
 *
 * @param power the resulting state: on or off
 * @param timeoutSeconds within which the watchdog must reset the node
 * @param offSeconds until the power-off was verified
 * @param leftSeconds until the node left the cluster
 */
public record PowerResult(
    NodeName node,
    @Nullable String power,
    @Nullable List<String> switches,
    @Nullable String watchdog,
    @Nullable Double timeoutSeconds,
    @Nullable Double offSeconds,
    @Nullable Double leftSeconds) {}
