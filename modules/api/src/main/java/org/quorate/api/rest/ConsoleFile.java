package org.quorate.api.rest;

import org.apache.commons.codec.digest.DigestUtils;

/** One file of the console as browsers get it. */
final class ConsoleFile {
  private final String type;
  private final String tag;
  private final byte[] plain;
  private final byte[] compressed;

  ConsoleFile(String type, byte[] content) {
    this.type = type;
    // A weak ETag, because it identifies the content in either encoding.
    this.tag = "W/\"" + DigestUtils.sha256Hex(content).substring(0, 32) + "\"";
    this.plain = content;
    this.compressed = Replies.gzip(content);
  }

  String type() {
    return type;
  }

  /** Changes with the content only. */
  String tag() {
    return tag;
  }

  byte[] plain() {
    return plain;
  }

  byte[] compressed() {
    return compressed;
  }
}
