package org.quorate.ha.manage.fence;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.quorate.model.Message;

/**
 * A fence device as it is configured, without its secrets.
 *
 * @param priority null unless all its connections have the same
 * @param problem why it is not used
 */
public record FenceDeviceRow(
    String device,
    String agent,
    @Nullable String ip,
    @Nullable String username,
    String options,
    List<String> nodes,
    @Nullable Integer priority,
    @Nullable Message problem,
    List<Message> warnings) {}
