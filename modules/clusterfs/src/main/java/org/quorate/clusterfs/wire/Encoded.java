package org.quorate.clusterfs.wire;

import java.util.AbstractList;
import java.util.List;
import java.util.function.Function;

/**
 * A list of messages that are encoded on each access, so that only those currently being sent are
 * in memory, not a whole tree's worth.
 *
 * @param <T> immutable, since any thread may access the list at any time
 */
public final class Encoded<T> extends AbstractList<byte[]> {
  private final List<T> items;
  private final Function<T, byte[]> encoding;

  public Encoded(List<T> items, Function<T, byte[]> encoding) {
    this.items = items;
    this.encoding = encoding;
  }

  @Override
  public byte[] get(int index) {
    return encoding.apply(items.get(index));
  }

  @Override
  public int size() {
    return items.size();
  }
}
