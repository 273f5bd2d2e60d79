/** A console's connection events. */
export interface Connection {
  connected: () => void;
  /** @param clean closed normally, as when the guest was shut down */
  ended: (clean: boolean) => void;
}
