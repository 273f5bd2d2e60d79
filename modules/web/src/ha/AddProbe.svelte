<script lang="ts">
  import { lookAgain } from '../api/live.svelte';
  import { call } from '../api/session.svelte';
  import { label } from '../guests/actions';
  import type { Guest } from '../guests/guests';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import { t } from '../ui/words';

  const { guests, close }: { guests: Guest[]; close: () => void } = $props();

  const KINDS = [
    { value: 'agent', label: t('Guest agent ping') },
    { value: 'tcp', label: t('TCP connection') },
    { value: 'http', label: t('HTTP request') },
  ];

  // svelte-ignore state_referenced_locally
  let sid = $state(guests.length ? `vm:${guests[0].vmid}` : '');
  let kind = $state('agent');
  let where = $state('');

  async function add() {
    await call('POST', '/cluster/ha/quorate/probes', { sid, check: kind === 'agent' ? kind : kind === 'tcp' ? `tcp:${where}` : where });
    lookAgain(/ha/);
  }
</script>

<Dialog title={t('Add a health probe')} action={t('Add')} run={add} {close}>
  <p>{t('A probe detects a guest that is running but not responding. After three failed checks the guest is restarted; if that does not help, it is relocated.')}</p>
  <Field name="sid" label={t('Guest')} bind:value={sid} options={guests.map(guest => ({ value: `vm:${guest.vmid}`, label: label(guest) }))} />
  <Field name="kind" label={t('Probe type')} bind:value={kind} options={KINDS} />
  {#if kind !== 'agent'}<Field name="check" label={t('Address')} bind:value={where} placeholder={kind === 'tcp' ? '10.0.0.7:5432' : 'http://10.0.0.7:8080/health'} />{/if}
</Dialog>
