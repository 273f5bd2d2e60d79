<script lang="ts">
  import { lookAgain } from '../api/live.svelte';
  import { call } from '../api/session.svelte';
  import type { Guest } from '../guests/guests';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import { t } from '../ui/words';
  import GuestPicker from './GuestPicker.svelte';

  const { guests, nodes, close }: { guests: Guest[]; nodes: string[]; close: () => void } = $props();

  const KINDS = [
    { value: 'apart', label: t('Anti-affinity: keep on separate nodes') },
    { value: 'together', label: t('Affinity: keep on the same node') },
    { value: 'best', label: t('Node affinity: prefer these nodes') },
    { value: 'only', label: t('Node affinity (strict): only these nodes') },
  ];

  let kind = $state('apart');
  let rule = $state('');
  let chosen = $state<string[]>([]);
  let places = $state<string[]>([]);
  const onNodes = $derived(kind === 'best' || kind === 'only');

  async function add() {
    await call('POST', '/cluster/ha/rules', {
      rule,
      resources: chosen.join(','),
      ...(onNodes ? { type: 'node-affinity', nodes: places.join(','), ...(kind === 'only' ? { strict: '1' } : {}) } : { type: 'resource-affinity', affinity: kind === 'apart' ? 'negative' : 'positive' }),
    });
    lookAgain(/ha/);
  }
</script>

<Dialog title={t('Add a rule')} action={t('Add')} run={add} {close}>
  <Field name="type" also={['affinity', 'strict']} label={t('Rule type')} bind:value={kind} options={KINDS} />
  <Field name="rule" label={t('Name')} bind:value={rule} placeholder="db-apart" />
  {#if onNodes}
    <fieldset class="field"><legend>{t('Nodes')}</legend>{#each nodes as node (node)}<label class="check"><input type="checkbox" bind:group={places} value={node} /> {node}</label>{/each}</fieldset>
  {/if}
  <GuestPicker legend={t('Guests')} {guests} bind:chosen />
</Dialog>
