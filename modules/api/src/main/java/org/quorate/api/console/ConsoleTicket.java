package org.quorate.api.console;

import java.util.concurrent.CompletableFuture;
import org.quorate.model.Secret;
import org.quorate.model.UserId;

/**
 * A console ticket that was issued to a user.
 *
 * @param path of the guest or node in the API
 * @param port the number by which the client refers to it; nothing listens there
 * @param ticket opens the console once
 * @param shown the console's target
 * @param opened completed when the client connects
 * @param ended completed when the session ends
 */
public record ConsoleTicket(
    String path,
    int port,
    Secret ticket,
    UserId user,
    ConsoleTarget shown,
    CompletableFuture<Boolean> opened,
    CompletableFuture<Boolean> ended) {}
