package org.quorate.firewall.rules;

/** The ordinal of each but {@code NOLOG} is its syslog severity. */
public enum LogLevel {
  EMERG,
  ALERT,
  CRIT,
  ERR,
  WARNING,
  NOTICE,
  INFO,
  DEBUG,
  NOLOG
}
