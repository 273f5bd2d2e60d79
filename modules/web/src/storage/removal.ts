import { lookAgain } from '../api/live.svelte';
import { call } from '../api/session.svelte';
import { confirm } from '../frame/dialogs.svelte';
import { ended } from '../guests/operations';
import { size } from '../ui/units';
import { t } from '../ui/words';
import { storagePath, type Stored } from './volumes';

/** Removes a volume once the user has confirmed it. */
export const removeVolume = (volume: Stored, question: { title: string; text: string; typed?: string }) =>
  confirm({
    ...question,
    action: t('Remove'),
    lines: [volume.volid, volume.shared ? size(volume.size) : t('{size} on node {node}', { size: size(volume.size), node: volume.node })],
    async run() {
      await ended(await call<string | null>('DELETE', `${storagePath(volume)}/content/${encodeURIComponent(volume.volid)}`));
      lookAgain(/content|resources/);
    },
  });
