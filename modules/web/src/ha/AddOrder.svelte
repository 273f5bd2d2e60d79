<script lang="ts">
  import { lookAgain } from '../api/live.svelte';
  import { call } from '../api/session.svelte';
  import type { Guest } from '../guests/guests';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import { t } from '../ui/words';
  import GuestPicker from './GuestPicker.svelte';

  const { guests, close }: { guests: Guest[]; close: () => void } = $props();

  let rule = $state('');
  let first = $state<string[]>([]);
  let then = $state<string[]>([]);
  let ready = $state('');
  let timeout = $state('');

  async function add() {
    await call('POST', '/cluster/ha/quorate/order', { rule, after: first.join(','), resources: then.join(','), ...(ready ? { ready } : {}), ...(timeout ? { timeout } : {}) });
    lookAgain(/ha/);
  }
</script>

<Dialog title={t('Add a start order rule')} action={t('Add')} run={add} {close}>
  <Field name="rule" label={t('Name')} bind:value={rule} placeholder="app-after-db" />
  <div class="pair even">
    <GuestPicker legend={t('Guests to start first')} {guests} bind:chosen={first} />
    <GuestPicker legend={t('Dependent guests')} guests={guests.filter(guest => !first.includes(`vm:${guest.vmid}`))} bind:chosen={then} />
  </div>
  <div class="pair even">
    <Field name="ready" label={t('Ready when')} bind:value={ready} known={['agent', 'delay:0', 'delay:30', 'tcp:10.0.0.7:5432', 'http://10.0.0.7/health']} placeholder={t('the guest agent responds')} />
    <Field name="timeout" label={t('Timeout, s')} bind:value={timeout} type="number" placeholder="300" hint={t('After the timeout, the dependent guests start anyway.')} />
  </div>
</Dialog>
