package org.quorate.cluster.rekey;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Optional;
import org.quorate.cluster.config.ClusterFiles;
import org.quorate.cluster.join.OneTimeSecret;
import org.quorate.corosync.conf.ConfSettings;
import org.quorate.model.Message;
import org.quorate.model.Secret;
import org.quorate.model.io.DurableFile;
import org.quorate.model.io.ReadLimit;

/** This node's side of a change of Corosync's key. */
public final class LocalCorosyncKey {
  /** The shortest key that Corosync accepts. */
  private static final int MIN_BYTES = 128;

  /** The running Corosync. */
  public interface Daemon {
    /** Makes all members read their configuration and key again. */
    void reload() throws IOException, InterruptedException;

    /** False if the last reload failed on this node, which then kept its key. */
    boolean hasReloaded() throws IOException;
  }

  private final ClusterFiles files;
  private final Daemon corosync;

  public LocalCorosyncKey(ClusterFiles files, Daemon corosync) {
    this.files = files;
    this.corosync = corosync;
  }

  /** Executes a request. Each can be repeated. */
  public synchronized KeyReport answer(KeyRequest request) throws IOException {
    switch (request.action()) {
      case CHECK -> check();
      case RECHECK -> {
        check();
        requireReloaded();
      }
      case INSTALL -> install(request.replaces(), decoded(request));
      case CONFIRM -> confirm(decoded(request));
    }
    return new KeyReport(name(key()), pending().isPresent());
  }

  /** The request that brings other nodes to this node's key, while that is not confirmed. */
  synchronized Optional<KeyRequest> pending() throws IOException {
    if (!Files.exists(files.keySwitch())) {
      return Optional.empty();
    }
    String replaced = ReadLimit.DEFAULT.readString(files.keySwitch());
    byte[] key = key();
    if (replaced.equals(name(key))) { // the daemon ended between the two writes
      Files.delete(files.keySwitch());
      return Optional.empty();
    }
    return Optional.of(installing(replaced, key));
  }

  static KeyRequest installing(String replaces, byte[] key) {
    return new KeyRequest(
        KeyRequest.Action.INSTALL, replaces, Secret.of(Base64.getEncoder().encodeToString(key)));
  }

  private void check() throws IOException {
    byte[] conf =
        files.local().orElseThrow(() -> new IOException(files.localConf() + " does not exist"));
    ConfSettings totem = ConfSettings.of(new String(conf, StandardCharsets.UTF_8)).section("totem");
    if (totem
        .get("keyfile")
        .map(file -> !Path.of(file).equals(files.authKey()))
        .orElse(totem.get("key").isPresent())) {
      throw new IOException(
          "corosync.conf sets 'key' or 'keyfile': move the key to "
              + files.authKey()
              + ", and remove the option");
    }
    Optional<Message> error = files.validator().error(conf);
    if (error.isPresent()) {
      throw new IOException("Corosync cannot read " + files.localConf() + ": " + error.get());
    }
    Path probe = files.authKey().resolveSibling("authkey.probe");
    DurableFile.write(probe, new byte[MIN_BYTES], ClusterFiles.SECRET);
    Files.delete(probe);
  }

  private void install(String replaces, byte[] key) throws IOException {
    byte[] present = key();
    if (MessageDigest.isEqual(present, key)) {
      return;
    }
    if (!name(present).equals(replaces)) {
      throw new IOException(
          files.authKey() + " is neither the old key nor the new one: copy it from another node");
    }
    DurableFile.write(
        files.keySwitch(), replaces.getBytes(StandardCharsets.UTF_8), ClusterFiles.SECRET);
    DurableFile.write(files.authKey(), key, ClusterFiles.SECRET);
  }

  private void confirm(byte[] key) throws IOException {
    if (MessageDigest.isEqual(key(), key)) {
      requireReloaded();
      Files.deleteIfExists(files.keySwitch());
    }
  }

  private void requireReloaded() throws IOException {
    if (!corosync.hasReloaded()) {
      throw new IOException(
          "Corosync could not reload its configuration: see 'journalctl -u corosync'");
    }
  }

  private static String name(byte[] key) {
    return OneTimeSecret.hash(Base64.getEncoder().encodeToString(key));
  }

  private byte[] key() throws IOException {
    return ReadLimit.DEFAULT.readBytes(files.authKey());
  }

  private static byte[] decoded(KeyRequest request) throws IOException {
    try {
      byte[] key = Base64.getDecoder().decode(request.key().reveal());
      if (key.length >= MIN_BYTES) {
        return key;
      }
    } catch (IllegalArgumentException garbled) {
      // Its message quotes the text.
    }
    throw new IOException("the request contains no Corosync key");
  }
}
