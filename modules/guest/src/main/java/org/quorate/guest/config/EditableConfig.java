package org.quorate.guest.config;

import java.util.function.UnaryOperator;
import org.quorate.guest.GuestConfig;

/**
 * A configuration as the operations that VMs and containers share change it. Immutable.
 *
 * @param <C> the implementing type
 */
public interface EditableConfig<C extends EditableConfig<C>> extends GuestConfig {
  ConfigFile file();

  C edited(UnaryOperator<ConfigFile> change);

  C with(String key, String value);

  C without(String key);
}
