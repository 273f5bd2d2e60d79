// A node's connections to fence devices, and the power commands that use them.
import type { FenceSettings, FenceSwitchRow } from '../api/answers';
import { call, isRoot, mayOn } from '../api/session.svelte';
import { confirm, openLazily } from '../frame/dialogs.svelte';
import { changed } from '../ha/ha';
import type { Choice } from '../ui/choice';
import { t } from '../ui/words';

export const FENCING = '/cluster/ha/quorate/fencing';

export type FenceOptions = FenceSettings;

/** A row of {@link FENCING}; a node without a device has one, in the state "none". */
export type Connection = FenceSwitchRow;

export const mayPower = (node: string) => mayOn('/', 'Sys.Console') && mayOn(`/nodes/${node}`, 'Sys.PowerMgmt');

export const hasDevice = (rows: Connection[] | undefined, node: string) =>
  (rows ?? []).some(row => row.node === node && row.state !== 'none' && row.state !== 'disabled');

export const powerOn = (node: string) =>
  confirm({
    title: t('Power on {node}', { node }),
    text: t('The node is powered on through its fence devices. It then boots and rejoins the cluster.'),
    action: t('Power on'),
    run: () => call('POST', `/cluster/ha/quorate/fencing/${encodeURIComponent(node)}/on`).then(changed),
  });

const confirmOff = (node: string) =>
  confirm({
    title: t('Confirm that {node} is powered off', { node }),
    text: t(
      'HA then starts its guests on other nodes at once. If the node is still running, its guests run twice and corrupt their disks. Check its power first.',
    ),
    action: t('Confirm fencing'),
    typed: node,
    run: () => call('POST', `/cluster/ha/quorate/fencing/${encodeURIComponent(node)}/confirm`).then(changed),
  });

/** The menu items that the user may use. @param self the node that serves this console, which cannot cut its own power */
export function fenceChoices(node: string, online: boolean, rows: Connection[] | undefined, self = ''): Choice[] {
  if (!mayPower(node) || !rows) {
    return [];
  }
  const own = rows.filter(row => row.node === node);
  const cutting = { danger: true, ...(node === self ? { disabled: true, hint: t("use another node's console") } : {}) };
  const cut = (cycle: boolean) => () => openLazily(() => import('./PowerOff.svelte'), { node, cycle });
  const offered: [boolean, Choice][] = [
    [!online && hasDevice(rows, node), { label: t('Power on…'), run: () => powerOn(node) }],
    [own.some(row => row.usable), { label: t('Power off…'), ...cutting, run: cut(false) }],
    [own.some(row => row.usable), { label: t('Power cycle…'), ...cutting, run: cut(true) }],
    [
      online && isRoot(),
      { label: t('Fencing drill…'), ...cutting, run: () => openLazily(() => import('./Drill.svelte'), { node, connections: own }) },
    ],
    [!online, { label: t('Confirm fencing manually…'), danger: true, run: () => confirmOff(node) }],
  ];
  return offered.flatMap(([is, choice]) => (is ? [choice] : []));
}
