package org.quorate.api.cluster;

/**
 * A new join token.
 *
 * @param information the join information, which contains the token
 * @param seconds for which it is valid
 */
public record IssuedJoinToken(String information, long seconds) {
  @Override
  public String toString() {
    return "join token";
  }
}
