package org.quorate.datastore;

import org.quorate.model.Message;

/** Why a job failed for the backup {@code TYPE/ID/TIME}. */
public record BackupFailure(String backup, Message reason) {}
