<script lang="ts">
  import { lookAgain } from '../api/live.svelte';
  import { call } from '../api/session.svelte';
  import { label } from '../guests/actions';
  import type { Guest } from '../guests/guests';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import { t } from '../ui/words';
  import { freeNumber, type Job } from './jobs';

  const { guests, nodes, jobs, close }: { guests: Guest[]; nodes: string[]; jobs: Job[]; close: () => void } = $props();

  const SCHEDULES = ['*/15', '*/5', 'hourly', '02:00', 'mon..fri 12:00'];

  // svelte-ignore state_referenced_locally
  let guest = $state(String(guests[0]?.vmid ?? ''));
  const home = $derived(guests.find(each => String(each.vmid) === guest)?.node);
  const others = $derived(nodes.filter(node => node !== home));
  let wished = $state('');
  const target = $derived(others.includes(wished) ? wished : (others[0] ?? ''));
  let schedule = $state('');
  let rate = $state('');

  async function add() {
    await call('POST', '/cluster/replication', { id: freeNumber(jobs, guest), type: 'local', target, ...(schedule ? { schedule } : {}), ...(rate ? { rate } : {}) });
    lookAgain(/replication/);
  }
</script>

<Dialog title={t('Add a replication job')} action={t('Add')} run={add} {close}>
  <p>{t('Replicates the disks of a guest on local storage to another node. If the guest’s node fails, data written since the last sync is lost.')}</p>
  <Field name="id" label={t('Guest')} bind:value={guest} options={guests.map(each => ({ value: String(each.vmid), label: `${label(each)}, ${each.node}` }))} />
  <Field name="target" label={t('Target')} bind:value={() => target, value => (wished = value)} options={others.map(value => ({ value, label: value }))} />
  <div class="pair even">
    <Field name="schedule" label={t('Schedule')} bind:value={schedule} known={SCHEDULES} placeholder="*/15" hint={t('"*/15" means every 15 minutes.')} />
    <Field name="rate" label={t('Rate limit, MB/s')} bind:value={rate} type="number" placeholder={t('unlimited')} />
  </div>
</Dialog>
