package org.quorate.firewall.nft;

import java.util.List;

/**
 * The content of an object.
 *
 * @param header what cannot change, such as a set's type or a chain's hook
 * @param entries the rules of a chain, or the elements of a set or map
 */
record Definition(String header, List<String> entries) {
  Definition {
    entries = List.copyOf(entries);
  }
}
