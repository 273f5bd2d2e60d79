<script lang="ts">
  // Stages a change of a node's network; it has no effect until it is applied.
  import { lookAgain } from '../api/live.svelte';
  import { call } from '../api/session.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import { t } from '../ui/words';
  import { changed, has, type Interface, type Wish } from './network';

  const { node, before, cards, close }: { node: string; before?: Interface; cards: string[]; close: () => void } = $props();

  // The dialog is about one interface as long as it is open.
  // svelte-ignore state_referenced_locally
  const old = before;
  let iface = $state(old?.iface ?? '');
  let type = $state(old?.type ?? 'bridge');
  let aware = $state(Boolean(old?.bridge_vlan_aware));
  const text = (key: keyof Interface) => String(old?.[key] ?? '').trim();
  const wish = $state<Wish>({ cidr: text('cidr'), gateway: text('gateway'), cidr6: text('cidr6'), gateway6: text('gateway6'), mtu: text('mtu'), bridge_ports: text('bridge_ports'), slaves: text('slaves'), bond_mode: text('bond_mode') || 'active-backup', 'vlan-raw-device': text('vlan-raw-device'), 'vlan-id': text('vlan-id'), comments: text('comments') });

  const types = [
    { value: 'bridge', label: t('Linux bridge') },
    { value: 'bond', label: t('Linux bond') },
    { value: 'vlan', label: t('Linux VLAN') },
  ];
  const modes = ['active-backup', '802.3ad', 'balance-rr', 'balance-xor', 'balance-tlb', 'balance-alb', 'broadcast'].map(value => ({ value, label: value }));

  async function prepare() {
    const settings = changed(type, { ...wish, bridge_vlan_aware: aware ? '1' : '' }, old);
    if (old) {
      await call('PUT', `/nodes/${node}/network/${encodeURIComponent(old.iface)}`, settings);
    } else {
      await call('POST', `/nodes/${node}/network`, { iface: iface.trim(), ...settings });
    }
    lookAgain(/network/);
  }
</script>

<Dialog title={old ? t('{name} on {node}', { name: old.iface, node }) : t('Add an interface on {node}', { node })} action={t('Save as pending')} run={prepare} {close}>
  {#if !old}
    <Field name="type" label={t('Type')} options={types} bind:value={type} />
    <Field name="iface" label={t('Name')} bind:value={iface} placeholder={{ bridge: 'vmbr1', bond: 'bond0' }[type] ?? 'eno1.40'} />
  {/if}
  {#if has(type, 'bridge_ports')}
    <Field name="bridge_ports" label={t('Ports')} bind:value={wish.bridge_ports!} known={cards} hint={t('Leave empty for a bridge that only connects guests to each other.')} />
    <label class="check"><input type="checkbox" bind:checked={aware} /> {t('VLAN aware')}</label>
  {:else if has(type, 'slaves')}
    <Field name="slaves" label={t('Ports')} bind:value={wish.slaves!} known={cards} placeholder="eno1 eno2" />
    <Field name="bond_mode" label={t('Bond mode')} options={modes} bind:value={wish.bond_mode!} />
  {:else if has(type, 'vlan-id')}
    <Field name="vlan-raw-device" label={t('VLAN raw device')} bind:value={wish['vlan-raw-device']!} known={cards} />
    <Field name="vlan-id" label={t('VLAN')} type="number" min={1} max={4094} bind:value={wish['vlan-id']!} />
  {/if}
  <div class="pair even">
    <Field name="cidr" also={['address', 'netmask']} label={t('IPv4 address')} bind:value={wish.cidr!} placeholder="10.0.0.2/24" />
    <Field name="gateway" label={t('IPv4 gateway')} bind:value={wish.gateway!} />
  </div>
  <div class="pair even">
    <Field name="cidr6" also={['address6', 'netmask6']} label={t('IPv6 address')} bind:value={wish.cidr6!} placeholder="2001:db8::2/64" />
    <Field name="gateway6" label={t('IPv6 gateway')} bind:value={wish.gateway6!} />
  </div>
  <Field name="mtu" label="MTU" type="number" min={1280} max={65520} bind:value={wish.mtu!} placeholder="1500" />
  <Field name="comments" label={t('Comment')} bind:value={wish.comments!} />
</Dialog>
