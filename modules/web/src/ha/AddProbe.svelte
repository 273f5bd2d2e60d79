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
    { value: 'agent', label: t('Its guest agent answers') },
    { value: 'tcp', label: t('A connection is accepted') },
    { value: 'http', label: t('A web page comes') },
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

<Dialog title={t('Watch over a guest')} action={t('Add')} run={add} {close}>
  <p>{t('A guest may run and not serve. When it does not answer three times it is restarted, and when that does not help, moved.')}</p>
  <Field name="sid" label={t('Guest')} bind:value={sid} options={guests.map(guest => ({ value: `vm:${guest.vmid}`, label: label(guest) }))} />
  <Field name="kind" label={t('It is well when')} bind:value={kind} options={KINDS} />
  {#if kind !== 'agent'}<Field name="check" label={t('Address')} bind:value={where} placeholder={kind === 'tcp' ? '10.0.0.7:5432' : 'http://10.0.0.7:8080/health'} />{/if}
</Dialog>
