<script lang="ts">
  // Backups, the newest first: those of a storage, or those of one guest on all storages.
  import type { Answer } from '../api/live.svelte';
  import { guestsIn, label, type Resource } from '../guests/guests';
  import { fileName, inDatastore, type Stored } from '../storage/volumes';
  import type { Column } from '../ui/columns';
  import Table from '../ui/Table.svelte';
  import { moment, size } from '../ui/units';
  import { t } from '../ui/words';
  import { backupActions, isBootable } from './backups';
  import { bootTestOf, otherOwner, verificationOf } from './checks';
  import Result from './Result.svelte';

  const { backups, resources, ofGuest = false }: { backups: Stored[]; resources: Answer<Resource[]>; ofGuest?: boolean } = $props();

  const guests = $derived(new Map(guestsIn(resources.data).map(guest => [guest.vmid, guest])));
  const guestOf = (backup: Stored) => (otherOwner(backup) ? undefined : guests.get(backup.vmid ?? 0));
  const owner = (backup: Stored) => (otherOwner(backup) ? `${subject(backup)} (${otherOwner(backup)})` : subject(backup));
  const subject = (backup: Stored) =>
    backup.vmid
      ? label(guestOf(backup) ?? { name: '', vmid: backup.vmid })
      : backup.format === 'cluster-config'
        ? t('Cluster configuration')
        : fileName(backup);
  const where = ({ storage, node, shared }: Stored) => (shared ? storage : t('{state} on {nodes}', { state: storage, nodes: node }));

  const ofDatastores: Column<Stored>[] = [
    { id: 'encrypted', label: t('Encrypted'), text: backup => (backup.encrypted ? t('yes') : t('no')) },
    { id: 'verification', label: t('Verification'), text: backup => (inDatastore(backup) ? verificationOf(backup).word : '') },
    { id: 'boot', label: t('Boot test'), text: backup => (isBootable(backup) ? bootTestOf(backup).word : '') },
  ];
  const columns = $derived<Column<Stored>[]>([
    { id: 'date', label: t('Date'), text: backup => moment(backup.ctime ?? 0), order: backup => backup.ctime ?? 0 },
    ofGuest
      ? { id: 'storage', label: t('Storage'), text: where }
      : { id: 'guest', label: t('Guest'), text: owner, order: backup => backup.vmid ?? 0 },
    { id: 'notes', label: t('Notes'), text: backup => backup.notes ?? '' },
    { id: 'file', label: t('File name'), text: fileName, optional: true },
    { id: 'protected', label: t('Protected'), text: backup => (backup.protected ? t('yes') : '') },
    ...(backups.some(inDatastore) ? ofDatastores : []),
    { id: 'format', label: t('Format'), text: backup => backup.format, optional: backups.some(inDatastore) },
    { id: 'size', label: t('Size'), text: backup => size(backup.size), order: backup => backup.size, right: true },
  ]);
  const rows = $derived(backups.toSorted((a, b) => (b.ctime ?? 0) - (a.ctime ?? 0)));
</script>

{#snippet guest(backup: Stored)}{#if guestOf(backup)}<a href="#/guest/{backup.vmid}/backup">{owner(backup)}</a>{:else}{owner(
      backup,
    )}{/if}{/snippet}
{#snippet storage(backup: Stored)}<a href="#/storage/{encodeURIComponent(backup.storage)}/backups?node={backup.node}">
    {where(backup)}
  </a>{/snippet}
{#snippet verification(backup: Stored)}{#if inDatastore(backup)}<Result outcome={verificationOf(backup)} />{/if}{/snippet}
{#snippet boot(backup: Stored)}{#if isBootable(backup)}<Result outcome={bootTestOf(backup)} />{/if}{/snippet}
{#snippet notes(backup: Stored)}{#if backup.notes}<span class="written">{backup.notes}</span>{/if}{/snippet}

<Table
  name={ofGuest ? 'guest-backups' : 'backups'}
  label={t('Backups')}
  {rows}
  key={backup => `${backup.node} ${backup.volid}`}
  {columns}
  cells={{ guest, storage, notes, verification, boot }}
  actions={backup => backupActions(backup, resources.data ?? [], guestOf(backup))}
/>

<style>
  @media (min-width: 720px) {
    .written {
      display: block;
      min-inline-size: 5em;
    }
  }
</style>
