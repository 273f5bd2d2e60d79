package org.quorate.api.access;

import org.quorate.access.tfa.Factor;
import org.quorate.model.Message;

/**
 * A second factor, without its secret.
 *
 * @param created seconds since the epoch; 0 if unknown
 */
public record FactorRow(String id, String type, Message description, long created, boolean enable) {
  static FactorRow of(Factor factor) {
    return new FactorRow(
        factor.id(), factor.type(), factor.summary(), factor.created(), factor.enabled());
  }
}
