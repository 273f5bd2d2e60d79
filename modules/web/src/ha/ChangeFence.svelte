<script lang="ts">
  // Adds or edits a fence device.
  import { lookAgain } from '../api/live.svelte';
  import { call } from '../api/session.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import { t } from '../ui/words';
  import type { FenceDevice } from './rules';

  /** `nodes` are those that need one most, `all` are all nodes. */
  const { device, nodes, all, close }: { device?: FenceDevice; nodes: string[]; all: string[]; close: () => void } = $props();

  const AGENTS = ['fence_ipmilan', 'fence_idrac', 'fence_ilo4', 'fence_ilo5', 'fence_redfish', 'fence_apc', 'fence_apc_snmp', 'fence_eaton_snmp', 'fence_raritan'];

  /** No cipher suite works with every BMC: the test names the right one. */
  const IPMI = 'lanplus=1 power_wait=0';

  // svelte-ignore state_referenced_locally
  const { device: known, agent: had = AGENTS[0], ip: there = '', username: who = '', options: others = IPMI, nodes: switched = nodes.slice(0, 1) } = device ?? {};
  let name = $state(known ?? '');
  let agent = $state(had);
  let ip = $state(there);
  let username = $state(who);
  let password = $state('');
  let options = $state(others);
  let places = $state(switched.join(', '));

  async function save() {
    const wanted = { agent, ip, username, options: /^fence_(?:ipmilan|idrac|ilo[45])$/.test(agent) || options !== IPMI ? options : '', nodes: places, ...(password ? { password } : {}) };
    await (known ? call('PUT', `/cluster/ha/quorate/fence/${known}`, wanted) : call('POST', '/cluster/ha/quorate/fence', { device: name || `bmc-${places.split(/[,/ ]/)[0]}`, ...wanted }));
    lookAgain(/ha/);
  }
</script>

<Dialog title={known ? t('Fence device {name}', { name: known }) : t('Add a fence device')} action={known ? t('Save') : t('Add')} run={save} {close}>
  <p>{t('A fence device powers off a failed node and verifies its power state, so that its guests can fail over.')}</p>
  <div class="pair even">
    <Field name="agent" label={t('Fence agent')} bind:value={agent} known={AGENTS} hint={t('from the fence-agents package')} />
    <Field name="nodes" label={t('Controlled nodes')} bind:value={places} known={all} hint={t('node1/3 means node1 on plug 3')} />
  </div>
  <Field name="ip" label={t('Device address')} bind:value={ip} placeholder="10.0.0.101" />
  <div class="pair even">
    <Field name="username" label={t('User')} bind:value={username} />
    <Field name="password" label={t('Password')} type="password" bind:value={password} placeholder={known ? t('unchanged') : ''} />
  </div>
  <Field name="options" label={t('Additional agent options')} bind:value={options} hint={t('For IPMI, run Test afterwards: it reports the cipher to add here.')} mono />
  {#if !known}<Field name="device" label={t('Name')} bind:value={name} placeholder="bmc-{places.split(/[,/ ]/)[0]}" />{/if}
</Dialog>
