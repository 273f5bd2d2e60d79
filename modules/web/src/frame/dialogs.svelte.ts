// The modal dialog. It outlives the menu that opened it.
import type { Component } from 'svelte';

interface Shown {
  component: Component<Record<string, unknown> & { close: () => void }>;
  properties: Record<string, unknown>;
}

let shown = $state.raw<Shown | null>(null);

export const dialog = () => shown;

/** @param properties all that the component needs besides `close` */
export function open<P extends { close: () => void }>(component: Component<P>, properties: Omit<P, 'close'>) {
  shown = { component: component as unknown as Shown['component'], properties };
}

export function close() {
  shown = null;
}
