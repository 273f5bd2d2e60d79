// Changes of a guest's configuration.
import { lookAgain } from '../../api/live.svelte';
import { call } from '../../api/session.svelte';
import type { Guest } from '../guests';
import type { Config, Part } from '../hardware';

/** The properties of a dialog that edits a part. */
export interface Subject {
  guest: Guest;
  config: Config;
  part: Part;
  close: () => void;
}

/** Options without a value are reset to their defaults. A concurrent change is not overwritten. */
export async function change(guest: Guest, config: Config, wanted: Record<string, string>) {
  const set = Object.entries(wanted).filter(([key, value]) => value !== '' && value !== String(config[key] ?? ''));
  const gone = Object.keys(wanted).filter(key => wanted[key] === '' && key in config);
  if (set.length === 0 && gone.length === 0) {
    return;
  }
  await call('PUT', `/nodes/${guest.node}/qemu/${guest.vmid}/config`, {
    ...Object.fromEntries(set),
    ...(gone.length ? { delete: gone.join(',') } : {}),
    ...(config.digest ? { digest: String(config.digest) } : {}),
  });
  lookAgain(/resources|config|pending|history/);
}
