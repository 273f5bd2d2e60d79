package org.quorate.storage;

import java.io.IOException;
import java.nio.file.Path;
import org.quorate.model.Explained;
import org.quorate.model.Message;
import org.quorate.model.StorageId;
import org.quorate.model.io.ErrorText;

/** A storage cannot be used now. Lists of storages show the reason without the storage's name. */
public final class StorageUnavailable extends IOException implements Explained {
  private static final long serialVersionUID = 1L;

  private final transient StorageId storage;
  private final transient Message reason;

  public StorageUnavailable(StorageId storage, Message reason) {
    super(named(storage, reason).text());
    this.storage = storage;
    this.reason = reason;
  }

  private static Message named(StorageId storage, Message reason) {
    return Message.of("storage.failure", "storage '{storage}': {reason}", storage, reason);
  }

  /** Any failure of that storage, without its name. */
  public static Message reason(StorageId storage, Throwable failure) {
    if (failure instanceof StorageUnavailable known && known.storage.equals(storage)) {
      return known.reason;
    }
    Message whole = ErrorText.message(failure);
    String name = named(storage, Message.EMPTY).text();
    return whole.text().contains(name) ? Message.verbatim(whole.text().replace(name, "")) : whole;
  }

  public static Message noDirectory(Path directory) {
    return Message.of("storage.no-directory", "directory '{directory}' does not exist", directory);
  }

  @Override
  public Message message() {
    return named(storage, reason);
  }
}
