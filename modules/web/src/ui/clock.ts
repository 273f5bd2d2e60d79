import { createSubscriber } from 'svelte/reactivity';

const subscribe = createSubscriber(update => {
  const timer = setInterval(update, 1000);
  return () => clearInterval(timer);
});

/** The time in ms since 1970. What shows it is updated every second. */
export function ticking(): number {
  subscribe();
  return Date.now();
}
