// Changes of a guest's configuration.
import { lookAgain, lookAnew } from '../../api/live.svelte';
import { call } from '../../api/session.svelte';
import { ended } from '../operations';
import { pathOf, type Guest } from '../guests';
import type { Config } from '../hardware';

/** Ends when the list of settings is current, so that the next edit has the new digest. */
export async function refresh() {
  lookAgain(/resources|config|history|cloudinit/);
  await lookAnew(/pending/);
}

/** The parameter with which the API refuses to overwrite a concurrent change. */
export const digestOf = (config: Config): Record<string, string> => (config.digest ? { digest: String(config.digest) } : {});

/** Options without a value are reset to their defaults. */
export async function change(guest: Guest, config: Config, wanted: Record<string, string>) {
  const set = Object.entries(wanted).filter(([key, value]) => value !== '' && value !== String(config[key] ?? ''));
  const gone = Object.keys(wanted).filter(key => wanted[key] === '' && key in config);
  if (set.length === 0 && gone.length === 0) {
    return;
  }
  const parameters = { ...Object.fromEntries(set), ...(gone.length ? { delete: gone.join(',') } : {}), ...digestOf(config) };
  // An import outlasts a request, so it runs as a task.
  if (set.some(([key, value]) => /\d$/.test(key) && value.includes(',import-from='))) {
    await ended(await call<string>('POST', `${pathOf(guest)}/config`, parameters));
  } else {
    await call('PUT', `${pathOf(guest)}/config`, parameters);
  }
  await refresh();
}
