package org.quorate.operations.tasks;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.commons.codec.digest.DigestUtils;
import org.quorate.model.Message;
import org.quorate.model.Upid;
import org.quorate.model.io.DurableFile;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ReadLimit;
import org.quorate.model.json.CodedText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * The coded errors of failed tasks, one file each. Logs and the index have only the text, so losing
 * a file loses only the translation.
 */
record TaskErrorCodes(Path directory) {
  /** Far above any sentence; a longer error quotes a program's output. */
  private static final int BYTES_MAX = 16 << 10;

  private static final Logger LOG = LoggerFactory.getLogger(TaskErrorCodes.class);

  void save(Upid task, Message error) {
    try {
      byte[] json = JsonMapper.shared().writeValueAsBytes(CodedText.write(error));
      if (!error.code().equals(Message.VERBATIM) && json.length <= BYTES_MAX) {
        Files.createDirectories(directory);
        DurableFile.writeUnsynced(file(task), List.of(new String(json, StandardCharsets.UTF_8)));
      }
    } catch (IOException | JacksonException failed) {
      LOG.warn("cannot save the error code of {}: {}", task, ErrorText.describe(failed));
    }
  }

  /** The task's error, with its code if that was saved for this text. */
  Message read(Upid task, String error) {
    try {
      Object json =
          JsonMapper.shared().readValue(ReadLimit.DEFAULT.readBytes(file(task)), Object.class);
      return CodedText.message(error, json);
    } catch (IOException | JacksonException missingOrDamaged) {
      return Message.verbatim(error);
    }
  }

  void delete(Upid task) throws IOException {
    Files.deleteIfExists(file(task));
  }

  private Path file(Upid task) {
    return directory.resolve(DigestUtils.sha256Hex(task.toString()));
  }
}
