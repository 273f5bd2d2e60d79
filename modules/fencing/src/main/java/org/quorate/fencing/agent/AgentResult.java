package org.quorate.fencing.agent;

import java.time.Duration;
import org.quorate.fencing.ledger.AgentOutcome;

/**
 * The result of one agent run.
 *
 * @param detail a short text for the administrator, without secrets
 */
public record AgentResult(AgentOutcome said, String detail, Duration took) {}
