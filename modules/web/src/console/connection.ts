/** What a console tells of its connection. */
export interface Connection {
  connected: () => void;
  /** @param clean ended in order, as when the guest was shut down */
  ended: (clean: boolean) => void;
}
