import type { RealmSettings } from '../../api/answers';
import { call, mayOn } from '../../api/session.svelte';
import type { Settings } from './realms';

/** A realm's settings; none for a user who may sync it, but not read it. */
export const settingsOf = async (realm: string): Promise<Settings> =>
  mayOn('/access/realm', 'Realm.Allocate') || mayOn('/access/realm', 'Sys.Audit')
    ? call<RealmSettings>('GET', `/access/domains/${encodeURIComponent(realm)}`)
    : {};
