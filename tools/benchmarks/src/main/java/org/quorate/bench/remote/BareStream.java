package org.quorate.bench.remote;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.quorate.lab.network.Namespaces;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.Site;
import org.quorate.lab.process.Command;
import org.quorate.lab.process.Waiting;

/**
 * One TLS connection of socat and OpenSSL over the link between the clusters, whose receiver
 * discards the data. It ends in the second switch, where the API port is free.
 */
final class BareStream {
  private static final Duration START_LIMIT = Duration.ofSeconds(20);
  private static final String BUFFER = "-b1048576";
  private static final String PORT = "8006";

  private final Path certificate;
  private final Duration limit;

  BareStream(Path directory, Duration limit) {
    this.certificate = directory.resolve("bare-stream.pem");
    this.limit = limit;
    String file = certificate.toString();
    var unused =
        Command.of(
                "openssl",
                "req",
                "-x509",
                "-newkey",
                "rsa:2048",
                "-nodes",
                "-subj",
                "/CN=bench",
                "-keyout",
                file,
                "-out",
                file)
            .check();
  }

  /** Returns the seconds from the sender's start until the receiver has the whole file. */
  double send(Path file, LabNode from) {
    String address = Site.SECOND.gateway();
    String listen =
        "OPENSSL-LISTEN:%s,bind=%s,reuseaddr,verify=0,cert=%s"
            .formatted(PORT, address, certificate);
    CompletableFuture<String> receiver =
        CompletableFuture.supplyAsync(
            inSwitch("socat", "-u", BUFFER, listen, "OPEN:/dev/null")::check,
            Thread::startVirtualThread);
    new Waiting("the receiver of the bare stream", "ss -ltn", START_LIMIT)
        .until(() -> receiver.isDone() || inSwitch("ss", "-ltn").check().contains(":" + PORT));
    long began = System.nanoTime();
    // With a close instead of a shutdown, the server's unread session tickets would cause a reset.
    var sent =
        Command.of(
                "socat",
                "-t",
                Long.toString(limit.toSeconds()),
                BUFFER,
                "OPEN:" + file + ",rdonly!!OPEN:/dev/null",
                "OPENSSL:%s:%s,verify=0".formatted(address, PORT))
            .by(Namespaces.enter(from.namespace()), " on " + from.name())
            .within(limit)
            .check();
    var received = receiver.join();
    return (System.nanoTime() - began) / 1e9;
  }

  private Command inSwitch(String... argv) {
    return Command.of(argv)
        .by(Namespaces.enter(Site.SECOND.switchNamespace()), " in the second switch")
        .within(limit);
  }
}
