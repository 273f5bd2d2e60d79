package org.quorate.firewall.rules;

import java.util.Optional;

/**
 * What happens when no rule matches.
 *
 * @param origin empty for a default
 */
public record Policy(Action action, LogLevel log, Optional<Origin> origin) {}
