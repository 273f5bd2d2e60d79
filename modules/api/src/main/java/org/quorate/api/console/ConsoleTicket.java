package org.quorate.api.console;

import java.util.concurrent.CompletableFuture;
import org.quorate.model.Secret;
import org.quorate.model.UserId;

/**
 * One console that was promised to a user.
 *
 * @param path of the guest or node in the API
 * @param port what the client calls it by; nothing listens there
 * @param ticket opens it once
 * @param shown what it shows
 * @param opened completed when the client came
 * @param ended completed when it is over
 */
public record ConsoleTicket(
    String path,
    int port,
    Secret ticket,
    UserId user,
    ConsoleTarget shown,
    CompletableFuture<Boolean> opened,
    CompletableFuture<Boolean> ended) {}
