// Starting and stopping a Ceph daemon.
import { call } from '../api/session.svelte';
import { confirm } from '../frame/dialogs.svelte';
import { attempt } from '../frame/messages.svelte';
import type { Choice } from '../ui/choice';
import { t } from '../ui/words';
import { finished } from './ceph';

/** @param service such as osd.3 or mon.node1 */
export function serviceActions(service: string, node: string, runs: boolean): Choice[] {
  const values = { name: service, node };
  const text = t('The daemon stops serving requests. This is refused if guest I/O would block.');
  if (!runs) {
    return [
      {
        label: t('Start'),
        run: () => attempt(t('Could not start {name}', values), () => finished(call('POST', `/nodes/${node}/ceph/start`, { service }))),
      },
    ];
  }
  return [
    {
      label: t('Restart…'),
      run: () =>
        confirm({
          title: t('Restart {name} on {node}', values),
          text: service.startsWith('mds.') ? t('Access to its CephFS pauses until it is back, or a standby has taken over.') : text,
          action: t('Restart'),
          run: () => finished(call('POST', `/nodes/${node}/ceph/restart`, { service })),
        }),
    },
    {
      label: t('Stop service…'),
      run: () =>
        confirm({
          title: t('Stop {name} on {node}', values),
          text,
          action: t('Stop service'),
          run: () => finished(call('POST', `/nodes/${node}/ceph/stop`, { service })),
        }),
    },
  ];
}
