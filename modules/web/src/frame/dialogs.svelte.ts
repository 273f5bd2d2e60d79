// The modal dialog. It outlives the menu that opened it.
import type { Component } from 'svelte';
import Confirm, { type Question } from '../ui/Confirm.svelte';
import type { Loader } from '../ui/Lazy.svelte';
import { t } from '../ui/words';
import { attempt } from './messages.svelte';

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

/** As {@link open}, for a dialog whose code is fetched when it is needed. */
export const openLazily = <P extends { close: () => void }>(load: Loader<P>, properties: Omit<P, 'close'>) =>
  attempt(t('Could not load the dialog'), async () => open((await load()).default, properties));

/** Runs an action that destroys data, interrupts a service or cannot be undone, once the user has confirmed it. */
export const confirm = (question: Question) => open(Confirm, question);

export function close() {
  shown = null;
}
