package org.quorate.api;

/** Which node answers a method. */
public enum Target {
  /** The node that received the request, unless a {@link Delegation} chooses another. */
  ANY_NODE,
  /** The {@code {node}} of the path; another node forwards the call to it over mutual TLS. */
  NAMED_NODE
}
