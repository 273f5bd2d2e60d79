// Whether a storage can take the backups of a job.
import { guestsIn, label, onlineIn, type Guest, type Resource } from '../guests/guests';
import { share, type Place } from '../storage/storages';
import type { Option } from '../ui/Field.svelte';
import { size } from '../ui/units';
import { list, n, t } from '../ui/words';
import type { Selection } from './jobs';

const NEARLY_FULL = 0.9;
const NAMES_SHOWN = 3;

/** With its free space on the node where it is fullest. */
export const storageOption = ({ name, fullest }: Place): Option => ({
  value: name,
  label: fullest.maxdisk ? t('{storage}, {size} free', { storage: name, size: size(fullest.maxdisk - fullest.disk) }) : name,
});

const selects = ({ mode, pool, selected, excluded }: Selection, guest: Guest) =>
  mode === 'selected'
    ? selected.includes(String(guest.vmid))
    : !excluded.includes(String(guest.vmid)) && (mode === 'all' || (mode === 'pool' && guest.pool === pool));

/** Why a job would fail, or protect less than it seems to. @param node the only one where it runs; empty = all */
export function storageWarnings(place: Place, selection: Selection, node: string, resources: Resource[]): string[] {
  const rows = place.rows.filter(row => row.status === 'available' && (!node || row.node === node));
  const lacking = onlineIn(resources)
    .map(row => row.node)
    .filter(each => (!node || each === node) && !rows.some(row => row.node === each));
  const stranded = guestsIn(resources).filter(guest => selects(selection, guest) && lacking.includes(guest.node));
  const full = rows.filter(row => share(row) >= NEARLY_FULL).map(row => row.node);
  const warnings: string[] = [];
  if (stranded.length) {
    warnings.push(
      t('This storage is not available on {nodes}: the job cannot back up {guests}.', {
        nodes: list(lacking.filter(each => stranded.some(guest => guest.node === each))),
        guests: stranded.length > NAMES_SHOWN ? n(stranded.length, '{n} guest', '{n} guests') : list(stranded.map(label)),
      }),
    );
  }
  if (full.length) {
    warnings.push(t('This storage has little or no free space on {nodes}: backups may fail.', { nodes: list(full) }));
  }
  if (!place.shared) {
    warnings.push(t('This storage is not shared: the backups are lost with their node.'));
  }
  return warnings;
}
