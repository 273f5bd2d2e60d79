package org.quorate.model.config;

import com.fasterxml.jackson.annotation.JsonProperty;
import org.quorate.model.Message;
import org.quorate.model.NodeName;

/**
 * A warning about a configuration file: something was skipped or had to be guessed.
 *
 * @param file below {@code /etc/pve}, as {@code storage.cfg}; or a node's own file, as {@code
 *     /etc/vzdump.conf} or {@code node1:/etc/vzdump.conf}
 * @param line counted from 1; 0 = the whole file
 * @param message what is wrong, without a final full stop
 */
public record FileNotice(String file, int line, @JsonProperty("reason") Message message) {

  public String reason() {
    return message.text();
  }

  /** The message after its place in the file. */
  public Message located() {
    return line > 0
        ? Message.of("file.notice-at-line", "{file} line {line}: {reason}", file, line, message)
        : Message.verbatim(file).then(": ", message);
  }

  /** This notice about a file with an absolute path, as other nodes show it. */
  public FileNotice on(NodeName node) {
    return new FileNotice(node + ":" + file, line, message);
  }

  @Override
  public String toString() {
    return located().text();
  }
}
