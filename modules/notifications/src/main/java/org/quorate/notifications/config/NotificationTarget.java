package org.quorate.notifications.config;

import java.util.Optional;
import org.quorate.model.Message;

/**
 * A target of any type, without its settings.
 *
 * @param unusable why it can reach nobody
 */
public record NotificationTarget(
    String name,
    String origin,
    Optional<Message> comment,
    Optional<Boolean> disable,
    String type,
    Optional<Message> unusable) {}
