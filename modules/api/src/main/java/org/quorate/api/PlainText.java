package org.quorate.api;

/** An answer that is a text file and no JSON, for clients that save it. */
public record PlainText(String text) {
  public static final String TYPE = "text/plain;charset=UTF-8";
}
