<script lang="ts">
  // Removes the backups that a retention does not keep, and shows beforehand which.
  import type { PruneMark } from '../api/answers';
  import { live, lookAgain } from '../api/live.svelte';
  import { call } from '../api/session.svelte';
  import { ended } from '../guests/operations';
  import { label, type Guest } from '../guests/guests';
  import { storagePath, type Location } from '../storage/volumes';
  import Awaited from '../ui/Awaited.svelte';
  import Confirm from '../ui/Confirm.svelte';
  import Field from '../ui/Field.svelte';
  import { moment } from '../ui/units';
  import { n, t } from '../ui/words';
  import RetentionFields from './RetentionFields.svelte';

  /** Without a guest, the backups of all guests are pruned. */
  const { places, guest, retention = '', close }: { places: Location[]; guest?: Guest; retention?: string; close: () => void } = $props();

  const MARKS: Record<string, string> = {
    keep: t('keep'),
    remove: t('remove'),
    protected: t('keep (protected)'),
    renamed: t('keep (renamed)'),
  };
  const nameOf = ({ storage, node, shared }: Location) => (shared ? storage : t('{state} on {nodes}', { state: storage, nodes: node }));

  let index = $state('0');
  // svelte-ignore state_referenced_locally
  let rule = $state(retention.includes('keep-all') ? '' : retention);

  const place = $derived(places[Number(index)]);
  const parameters = $derived({ 'prune-backups': rule, ...(guest && { vmid: String(guest.vmid), type: guest.type }) });
  const preview = live<PruneMark[]>(
    () => (/^(?:[\w-]+=\d{1,6},?)+$/.test(rule) ? `${storagePath(place)}/prunebackups?${new URLSearchParams(parameters)}` : ''),
    3600,
  );
  const doomed = (marks: PruneMark[] = []) => marks.filter(each => each.mark === 'remove').map(each => each.volid);
  const count = $derived(doomed(preview.data).length);

  async function run() {
    const shown = doomed(preview.data);
    if (shown.length === 0) {
      throw new Error(t('Enter a retention that removes at least one backup.'));
    }
    if (doomed(await call<PruneMark[]>('GET', `${storagePath(place)}/prunebackups`, parameters)).some(volid => !shown.includes(volid))) {
      lookAgain(/prunebackups/);
      throw new Error(t('The backups have changed. Check the list again.'));
    }
    await ended(await call<string>('DELETE', `${storagePath(place)}/prunebackups`, parameters));
    lookAgain(/content|resources/);
  }
</script>

<Confirm
  title={guest
    ? t('Prune the backups of {guest}', { guest: label(guest) })
    : t('Prune all backups on {storage}', { storage: nameOf(place) })}
  text={t('The backups that this retention does not keep are deleted, which cannot be undone.')}
  action={t('Prune')}
  {run}
  {close}
>
  {#if guest}<Field
      name="storage"
      label={t('Storage')}
      bind:value={index}
      options={places.map((each, at) => ({ value: String(at), label: nameOf(each) }))}
    />{/if}
  <RetentionFields bind:value={rule} offerAll={false} empty={t('Without a rule, all backups are kept.')} />
  {#if preview.data}
    <p role="status">
      <b>{n(preview.data.length, '{count} of {n} backup will be removed.', '{count} of {n} backups will be removed.', { count })}</b>
    </p>
    <ul class="lines">
      {#each preview.data.toSorted((a, b) => (a.vmid ?? 0) - (b.vmid ?? 0) || b.ctime - a.ctime) as { volid, ctime, vmid, mark } (volid)}
        <li class="rule">
          <span>{guest ? '' : `${vmid ?? volid}, `}{moment(ctime)}</span><span class={mark === 'remove' ? 'bad' : 'dim'}>
            {MARKS[mark]}
          </span>
        </li>
      {/each}
    </ul>
  {:else if rule}
    <Awaited of={preview} />
  {/if}
</Confirm>
