package org.quorate.cluster.membership;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.quorate.cluster.config.ClusterLock;
import org.quorate.cluster.join.JoinTokens;
import org.quorate.cluster.join.OneTimeSecret;
import org.quorate.model.io.ReadLimit;
import org.quorate.tree.batch.ReplicatedWrite;

/** The cluster's tokens for joining, in {@code /etc/pve/priv/quorate-join-tokens}. */
public final class JoinTokenFile {
  private static final String LOCK = "file-quorate_join_tokens";

  private final Path etcPve;
  private final Path file;
  private final InstantSource clock;

  public JoinTokenFile(Path etcPve, InstantSource clock) {
    this.etcPve = etcPve;
    this.file = etcPve.resolve(JoinTokens.PATH);
    this.clock = clock;
  }

  /** Creates a token; its secret is revealed only now. */
  public String make() throws IOException, InterruptedException {
    String token = OneTimeSecret.make();
    edit(tokens -> tokens.with(token, clock.instant()));
    return token;
  }

  boolean has(String token) throws IOException {
    return read().find(token, clock.instant()).isPresent();
  }

  /** Consumes a token, so that it cannot be used again; empty if there is no such token. */
  Optional<JoinTokens.Token> take(String token) throws IOException, InterruptedException {
    AtomicReference<Optional<JoinTokens.Token>> taken = new AtomicReference<>(Optional.empty());
    if (has(token)) {
      edit(tokens -> {
        taken.set(tokens.find(token, clock.instant()));
        return taken.get().map(tokens::without).orElse(tokens);
      });
    }
    return taken.get();
  }

  /** Restores a token that was not used after all. */
  void restore(JoinTokens.Token token) throws IOException, InterruptedException {
    edit(tokens -> tokens.with(token));
  }

  private void edit(UnaryOperator<JoinTokens> edit) throws IOException, InterruptedException {
    try (ClusterLock lock = ClusterLock.take(etcPve, LOCK)) {
      Files.createDirectories(file.getParent());
      ReplicatedWrite.replace(file, edit.apply(read()).text().getBytes(StandardCharsets.UTF_8));
    }
  }

  private JoinTokens read() throws IOException {
    try {
      return JoinTokens.parse(ReadLimit.DEFAULT.readString(file));
    } catch (NoSuchFileException none) {
      return JoinTokens.parse("");
    }
  }
}
