package org.quorate.health.datastore;

import java.util.Optional;
import org.quorate.model.Message;

/**
 * A job's finished run. Times are seconds since 1970.
 *
 * @param error why it did not complete; a verification that finds damage is complete
 */
public record MaintenanceRun(String upid, long starttime, long endtime, Optional<Message> error) {}
