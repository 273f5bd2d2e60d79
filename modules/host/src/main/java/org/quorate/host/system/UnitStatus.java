package org.quorate.host.system;

/**
 * The state of a systemd unit.
 *
 * @param service the name that the client used, which may be an alias of {@code name}
 * @param unitState whether it starts at boot; {@code not-found} if it is not installed
 */
public record UnitStatus(
    String service, String name, String desc, String state, String activeState, String unitState) {
  UnitStatus requestedAs(String alias) {
    return new UnitStatus(alias, name, desc, state, activeState, unitState);
  }
}
