package org.quorate.lab.pdu;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.quorate.lab.plan.Pdu;

/**
 * The SNMP v1 agent (RFC 1157) of an APC rack PDU: its type, and the name, state and switch of each
 * outlet. A request has one variable, as those of the fence agent do.
 */
final class ApcAgent {
  /** The outlets, numbered from 1. */
  interface Outlets {
    boolean isOn(int outlet);

    /** Returns when the outlet has switched. */
    void set(int outlet, boolean on);
  }

  private static final Ber VERSION_1 = Ber.integer(0);
  private static final Ber COMMUNITY = new Ber(Ber.STRING, Pdu.COMMUNITY.getBytes(US_ASCII));
  private static final int GET = 0xa0;
  private static final int GET_NEXT = 0xa1;
  private static final int RESPONSE = 0xa2;
  private static final int SET = 0xa3;
  private static final int NO_SUCH_NAME = 2;

  private static final String SYS_OBJECT_ID = "1.3.6.1.2.1.1.2.0";
  private static final String RACK_PDU = "1.3.6.1.4.1.318.1.3.4.5";
  private static final String CONTROL = "1.3.6.1.4.1.318.1.1.12.3.3.1.1.4.";
  private static final String NAME = "1.3.6.1.4.1.318.1.1.12.3.5.1.1.2.";
  private static final String STATE = "1.3.6.1.4.1.318.1.1.12.3.5.1.1.4.";
  private static final Ber ON = Ber.integer(1);
  private static final Ber OFF = Ber.integer(2);

  private final int count;
  private final Outlets outlets;

  ApcAgent(int count, Outlets outlets) {
    this.count = count;
    this.outlets = outlets;
  }

  /** The response; none for another version or community, or a malformed request. */
  Optional<byte[]> answer(byte[] datagram) {
    try {
      List<Ber> message = new Ber(Ber.SEQUENCE, datagram).children(1).getFirst().children(3);
      if (!message.get(0).sameAs(VERSION_1) || !message.get(1).sameAs(COMMUNITY)) {
        return Optional.empty();
      }
      List<Ber> request = message.get(2).children(4);
      List<Ber> asked = request.get(3).children(1).getFirst().children(2);
      Optional<List<Ber>> found =
          variable(message.get(2).tag, asked.get(0).numbers(), asked.get(1));
      Ber variables = Ber.of(Ber.SEQUENCE, List.of(Ber.of(Ber.SEQUENCE, found.orElse(asked))));
      Ber error = Ber.integer(found.isPresent() ? 0 : NO_SUCH_NAME);
      Ber errorIndex = Ber.integer(found.isPresent() ? 0 : 1);
      Ber response = Ber.of(RESPONSE, List.of(request.getFirst(), error, errorIndex, variables));
      return Optional.of(Ber.of(Ber.SEQUENCE, List.of(VERSION_1, COMMUNITY, response)).encoded());
    } catch (IllegalArgumentException malformed) {
      return Optional.empty();
    }
  }

  private Optional<List<Ber>> variable(int operation, int[] name, Ber value) {
    Optional<Map.Entry<int[], Ber>> found =
        switch (operation) {
          case GET -> Optional.ofNullable(variables().get(name)).map(now -> Map.entry(name, now));
          case GET_NEXT -> Optional.ofNullable(variables().higherEntry(name));
          case SET -> set(name, value) ? Optional.of(Map.entry(name, value)) : Optional.empty();
          default -> throw new IllegalArgumentException("not a request");
        };
    return found.map(entry -> List.of(Ber.oid(entry.getKey()), entry.getValue()));
  }

  private boolean set(int[] name, Ber value) {
    for (int outlet = 1; outlet <= count; outlet++) {
      if (Arrays.equals(name, numbers(CONTROL + outlet))
          && (value.sameAs(ON) || value.sameAs(OFF))) {
        outlets.set(outlet, value.sameAs(ON));
        return true;
      }
    }
    return false;
  }

  private NavigableMap<int[], Ber> variables() {
    NavigableMap<int[], Ber> variables = new TreeMap<>(Arrays::compare);
    variables.put(numbers(SYS_OBJECT_ID), Ber.oid(numbers(RACK_PDU)));
    for (int outlet = 1; outlet <= count; outlet++) {
      Ber state = outlets.isOn(outlet) ? ON : OFF;
      variables.put(numbers(CONTROL + outlet), state);
      variables.put(numbers(STATE + outlet), state);
      variables.put(
          numbers(NAME + outlet), new Ber(Ber.STRING, ("node" + outlet).getBytes(US_ASCII)));
    }
    return variables;
  }

  private static int[] numbers(String oid) {
    return Arrays.stream(oid.split("\\.", -1)).mapToInt(Integer::parseInt).toArray();
  }
}
