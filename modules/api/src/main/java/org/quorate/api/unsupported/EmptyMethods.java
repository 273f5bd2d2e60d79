package org.quorate.api.unsupported;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.KnownMethods;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Verb;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;

/**
 * Collects the read methods of one feature that Quorate does not have. While nothing is configured,
 * a list is empty and a named object does not exist. Settings from Proxmox VE would make these
 * answers untrue, and showing them would suggest that they are in effect, so the answer is then
 * status 501 with the name of their file.
 */
final class EmptyMethods implements MethodSet {
  /** For answers that no setting can change. */
  static final Settings NONE = call -> Optional.empty();

  private static final int NOT_IMPLEMENTED = 501;

  /** Finds the file below /etc/pve with the settings that a call asks for. */
  @FunctionalInterface
  interface Settings {
    Optional<String> file(Call call) throws IOException;
  }

  private final Message unsupported;
  private final List<Method> methods = new ArrayList<>();

  /**
   * @param area as in {@link KnownMethods}
   */
  EmptyMethods(String area) {
    unsupported = KnownMethods.elsewhere(area).orElseThrow();
  }

  /**
   * Adds a list.
   *
   * @param what its items, in the plural
   */
  void list(String path, String what, Parameters parameters, Permission may, Settings settings) {
    answer(path, "List the " + what + ": none.", parameters, may, settings, List.of());
  }

  /** Adds a method with another empty answer than a list. */
  void answer(
      String path,
      String description,
      Parameters parameters,
      Permission may,
      Settings settings,
      Object empty) {
    methods.add(
        new Method(
            Verb.GET,
            path,
            description,
            parameters,
            may,
            call -> {
              requireNone(settings, call);
              return empty;
            }));
  }

  /**
   * Adds a method that reads one object, or something inside it.
   *
   * @param variable the path's variable that names the object
   */
  void object(
      String path,
      Message kind,
      String variable,
      Parameters parameters,
      Permission may,
      Settings settings) {
    methods.add(
        new Method(
            Verb.GET,
            path,
            "Report that the " + kind + " does not exist.",
            parameters,
            may,
            call -> {
              requireNone(settings, call);
              throw Refused.missing(
                  Message.of(
                      "unsupported.no-such-object",
                      "{kind} '{name}' does not exist",
                      kind,
                      Quoted.of(call.path(variable))));
            }));
  }

  private void requireNone(Settings settings, Call call) throws IOException {
    Optional<String> file = settings.file(call);
    if (file.isPresent()) {
      throw new ApiException(
          NOT_IMPLEMENTED,
          Message.of(
              "unsupported.settings",
              "cannot show the settings in /etc/pve/{file}, which have no effect: {reason}",
              file.get(),
              unsupported));
    }
  }

  @Override
  public List<Method> methods() {
    return List.copyOf(methods);
  }
}
