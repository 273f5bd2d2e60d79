package org.quorate.api.storage;

import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.storage.QcowHeader;

/** What {@code pvesm export} and {@code import} require of the image in their stream. */
public final class ExportedImage {
  /** How many of its first bytes {@link #requireAlone} needs. */
  public static final int HEAD_BYTES = QcowHeader.LENGTH;

  private ExportedImage() {}

  /**
   * Without its backing files, a linked clone or a volume chain is only part of a disk.
   *
   * @param what the image, for the message
   * @throws InvalidInput if a qcow2 image refers to another file, or is none
   */
  public static void requireAlone(String format, byte[] head, String what) {
    if (format.equals("qcow2")) {
      QcowHeader.parse(head)
          .orElseThrow(() ->
              new InvalidInput(Message.of("image.not-qcow2", "{image} is not a qcow2 image", what)))
          .requireAlone(what);
    }
  }
}
