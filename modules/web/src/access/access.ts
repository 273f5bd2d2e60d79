// Users, groups, tokens, roles and permissions, as the API lists them.
import { lookAgain } from '../api/live.svelte';
import { call } from '../api/session.svelte';
import type { Option } from '../ui/Field.svelte';

export const REFRESH_SECONDS = 15;

export const namesIn = (text = '') => text.split(',').filter(Boolean);

export const named = (names: string[]): Option[] => names.map(name => ({ value: name, label: name }));

export const refresh = () => lookAgain(/access|pools|realm-sync|resources/);

/** Waits for a change, then refreshes the lists that show it. */
export async function saved<T>(change: Promise<T>): Promise<T> {
  const answer = await change;
  refresh();
  return answer;
}

export const changeUser = (userid: string, values: Record<string, string>) =>
  saved(call('PUT', `/access/users/${encodeURIComponent(userid)}`, values));
