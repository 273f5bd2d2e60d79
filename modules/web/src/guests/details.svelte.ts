// The notes and addresses of listed guests. Each costs a request, so only the rows in view are asked for.
import { SvelteMap } from 'svelte/reactivity';
import { call } from '../api/session.svelte';
import { t } from '../ui/words';
import { addressesIn, linksPath, type Links } from './addresses';
import { eachOf } from './bulk';
import { isUnknown, pathOf, type Guest } from './guests';
import type { Config } from './hardware';

/** Rows that are only scrolled past are not asked for. */
const REST_MS = 250;

const FRESH_MS = 60_000;

export class Details {
  /** By guest ID. */
  readonly notes = new SvelteMap<string, string>();
  readonly addresses = new SvelteMap<string, string>();
  private readonly asked: Record<string, number> = {};

  /** @returns a function that cancels what has not been asked yet */
  fetch(guests: Guest[], withAddresses: boolean): () => void {
    let wanted = true;
    const timer = setTimeout(() => eachOf(guests, async guest => wanted && this.one(guest, withAddresses)), REST_MS);
    return () => {
      wanted = false;
      clearTimeout(timer);
    };
  }

  private async one(guest: Guest, withAddresses: boolean) {
    const question = [guest.id, guest.status, withAddresses].join();
    if (isUnknown(guest) || Date.now() - (this.asked[question] ?? 0) < FRESH_MS) {
      return;
    }
    this.asked[question] = Date.now();
    const config = await call<Config>('GET', `${pathOf(guest)}/config`).catch(() => undefined);
    this.notes.set(guest.id, config ? String(config.description ?? '').trim() : t('unknown'));
    if (withAddresses) {
      const path = config && linksPath(guest, config);
      const links = path ? await call<Links>('GET', path).catch(() => undefined) : undefined;
      this.addresses.set(guest.id, links ? addressesIn(links).join(', ') : guest.status === 'running' ? t('unknown') : '');
    }
  }
}
