package org.quorate.fencing.ledger;

import java.util.Locale;

/**
 * What the checks of one switch have shown. A switch is proof only in the state {@link
 * State#VERIFIED}.
 *
 * <p>The state after each result ({@code DeviceCheckTest} reads this table):
 *
 * <pre>
 * | state       | ON          | OFF         | NO_ANSWER   | NODE_SURVIVED | NODE_STOPPED |
 * | UNVERIFIED  | VERIFIED    | LYING       | UNVERIFIED  | INEFFECTIVE   | VERIFIED     |
 * | VERIFIED    | VERIFIED    | LYING       | VERIFIED    | INEFFECTIVE   | VERIFIED     |
 * | LYING       | VERIFIED    | LYING       | LYING       | INEFFECTIVE   | VERIFIED     |
 * | INEFFECTIVE | INEFFECTIVE | INEFFECTIVE | INEFFECTIVE | INEFFECTIVE   | VERIFIED     |
 * </pre>
 *
 * @param checkedMs when it was last checked, milliseconds since 1970; 0 = never
 * @param failures checks in a row that did not report "on"
 * @param by the node that checked last; empty = none
 * @param detail the agent's message at that check, without secrets
 */
public record DeviceCheck(State state, long checkedMs, int failures, String by, String detail) {
  public static final DeviceCheck NEVER = new DeviceCheck(State.UNVERIFIED, 0, 0, "", "");

  /** Detects a changed password or address within a day, without flooding the device's own log. */
  public static final long INTERVAL_MS = 24 * 3_600_000L;

  /** After one failure; doubled for each further one. */
  public static final long RETRY_MS = 15_000;

  /** Frequent wrong logins make a BMC lock its user out. */
  static final long RETRY_MAX_MS = 15 * 60_000;

  /** Whether the switch is trusted. */
  public enum State {
    /** It has never reported "on" while its node was a member. */
    UNVERIFIED,
    VERIFIED,
    /** It reported "off" while its node was a member. */
    LYING,
    /** It was switched off and its node kept running, so it controls something else. */
    INEFFECTIVE;

    /** The value in files and in the API. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** An observation of a switch whose node was a member. */
  public enum Result {
    ON,
    /** It reported "off", and the node stayed a member for longer than a dead node can. */
    OFF,
    NO_ANSWER,
    /** It reported "on", was switched off, and the node stayed a member. */
    NODE_SURVIVED,
    /** It reported "on", was switched off, and the node left the membership. */
    NODE_STOPPED
  }

  public boolean verified() {
    return state == State.VERIFIED;
  }

  /** The record after one more observation. */
  public DeviceCheck after(Result result, long wallMs, String checker, String words) {
    boolean ineffective = state == State.INEFFECTIVE;
    State next =
        switch (result) {
          case ON -> ineffective ? state : State.VERIFIED;
          case OFF -> ineffective ? state : State.LYING;
          case NO_ANSWER -> state;
          case NODE_SURVIVED -> State.INEFFECTIVE;
          case NODE_STOPPED -> State.VERIFIED;
        };
    boolean passed = result == Result.ON || result == Result.NODE_STOPPED;
    return new DeviceCheck(next, wallMs, passed ? 0 : failures + 1, checker, words);
  }

  /** Whether the next check is due; a time in the future comes from a clock that was wrong. */
  public boolean isDue(long wallMs) {
    long pauseMs =
        failures <= 0
            ? INTERVAL_MS
            : Math.min(RETRY_MAX_MS, RETRY_MS << Math.min(failures - 1, 20));
    return checkedMs == 0 || Math.abs(wallMs - checkedMs) >= pauseMs;
  }
}
