// The modal dialog. It outlives the menu that opened it.
import type { Component } from 'svelte';
import Confirm, { type Question } from '../ui/Confirm.svelte';
import type { Loader } from '../ui/Lazy.svelte';
import { t } from '../ui/words';
import { reporter } from './messages.svelte';

interface Shown {
  component: Component<Record<string, unknown> & { close: () => void }>;
  properties: Record<string, unknown>;
}

let shown = $state.raw<Shown | null>(null);

export const dialog = () => shown;

export const isOpen = (component: unknown) => shown?.component === component;

/** @param properties all that the component needs besides `close` */
export function open<P extends { close: () => void }>(component: Component<P>, properties: Omit<P, 'close'>) {
  shown = { component: component as unknown as Shown['component'], properties };
}

/** As {@link open}, for a dialog whose code is fetched when it is needed. */
export async function openLazily<P extends { close: () => void }>(load: Loader<P>, properties: Omit<P, 'close'>) {
  const report = reporter();
  try {
    open((await load()).default, properties);
  } catch {
    report({
      title: t('Could not load the dialog'),
      text: t('The node is not responding, or it has been updated. Reload the page when it responds.'),
    });
  }
}

/** Runs an action that destroys data, interrupts a service or cannot be undone, once the user has confirmed it. */
export const confirm = (question: Question) => open(Confirm, question);

export function close() {
  shown = null;
}
