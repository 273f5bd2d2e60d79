package org.quorate.cli.schema;

import java.util.List;
import java.util.Optional;
import org.quorate.api.local.CommandSession;
import picocli.CommandLine.Model.CommandSpec;

/** One program: what it understands is built for each call, for the terminal and table at hand. */
public interface Program {
  /**
   * @param arguments what will be parsed: families of options ({@code --net0} … {@code --net31})
   *     are declared as far as they occur in it
   */
  CommandSpec spec(CommandSession session, List<String> arguments);

  /** Its completion for bash, where the words are not known before they are typed. */
  default Optional<String> completion() {
    return Optional.empty();
  }
}
