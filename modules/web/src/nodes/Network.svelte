<script lang="ts">
  // A node's interfaces and their pending changes.
  import type { HostInterface } from '../api/answers';
  import { live } from '../api/live.svelte';
  import { call, callWhole, mayOn } from '../api/session.svelte';
  import { confirm } from '../frame/dialogs.svelte';
  import { finishing } from '../guests/operations';
  import type { Choice } from '../ui/choice';
  import type { Column } from '../ui/columns';
  import TableSection from '../ui/TableSection.svelte';
  import { t } from '../ui/words';
  import { editInterface, typeLabel } from './network';
  import type { NodeProperties } from './node';

  const { node, path }: NodeProperties = $props();

  const network = live<HostInterface[]>(() => `${path}/network`, 60);
  const modifies = $derived(mayOn(path, 'Sys.Modify'));
  const all = $derived(network.data ?? []);
  let pending = $state('');

  // Pending changes are returned beside the rows. Responses can arrive out of order.
  $effect(() => {
    if (!network.at) {
      return;
    }
    let newest = true;
    callWhole<{ changes?: string }>(`${path}/network`).then(
      answer => newest && (pending = answer.changes ?? ''),
      () => {},
    );
    return () => (newest = false);
  });

  const refreshed = finishing(/network|tasks/);

  const apply = () =>
    confirm({
      title: t('Apply the network changes on {node}', { node }),
      text: t(
        'The changed interfaces are reloaded, which can interrupt the connections of the node and its guests. Changes that disconnect the node from the cluster are rolled back automatically.',
      ),
      action: t('Apply'),
      run: () => refreshed(call('PUT', `${path}/network`)),
    });

  const revert = () =>
    confirm({
      title: t('Revert the pending network changes on {node}', { node }),
      text: t('The pending changes are discarded. The running network is not affected.'),
      action: t('Revert'),
      run: () => refreshed(call('DELETE', `${path}/network`)),
    });

  const remove = (card: HostInterface) =>
    confirm({
      title: t('Remove the interface {name} on {node}', { name: card.iface, node }),
      text: t('The removal is pending until you apply it. Guests and services that use the interface then lose their connection.'),
      action: t('Remove'),
      run: () => refreshed(call('DELETE', `${path}/network/${encodeURIComponent(card.iface)}`)),
    });

  const actions = (card: HostInterface): Choice[] =>
    modifies
      ? [
          { label: t('Edit…'), run: () => editInterface(node, all, card) },
          { label: t('Remove…'), danger: true, run: () => remove(card) },
        ]
      : [];

  const yes = (on?: number) => (on ? t('yes') : t('no'));
  const columns: Column<HostInterface>[] = [
    { id: 'iface', label: t('Name'), text: card => card.iface },
    { id: 'type', label: t('Type'), text: card => typeLabel(card.type) },
    { id: 'active', label: t('Active'), text: card => yes(card.active) },
    { id: 'autostart', label: t('Autostart'), text: card => yes(card.autostart) },
    { id: 'aware', label: t('VLAN aware'), optional: true, text: card => (card.type === 'bridge' ? yes(card.bridge_vlan_aware) : '') },
    { id: 'ports', label: t('Ports'), text: card => card.bridge_ports ?? card.slaves ?? card['vlan-raw-device'] ?? '' },
    { id: 'cidr', label: t('Address'), text: card => [card.cidr, card.cidr6].filter(Boolean).join(', ') },
    { id: 'gateway', label: t('Gateway'), text: card => [card.gateway, card.gateway6].filter(Boolean).join(', ') },
    { id: 'mtu', label: 'MTU', optional: true, text: card => String(card.mtu ?? '') },
    { id: 'comments', label: t('Comment'), text: card => card.comments?.trim() ?? '' },
  ];
</script>

<TableSection
  name="network"
  title={t('Network interfaces')}
  of={network}
  rows={all}
  key={card => card.iface}
  {columns}
  {actions}
  empty={t('No network interfaces.')}
  buttons={modifies ? [{ label: t('Add an interface'), run: () => editInterface(node, all) }] : []}
>
  {#if pending}
    <div class="pending">
      <p><b>{t('Pending changes (not applied yet):')}</b></p>
      <pre>{pending}</pre>
      {#if modifies}<p>
          <button class="button is-main" onclick={apply}>{t('Apply…')}</button>
          <button class="button" onclick={revert}>{t('Revert…')}</button>
        </p>{/if}
    </div>
  {/if}
</TableSection>

<style>
  .pending {
    margin-block: var(--s-3) var(--s-4);
  }
  pre {
    margin: var(--s-2) 0;
    padding: var(--s-2) var(--s-3);
    border-radius: var(--radius-m);
    background: var(--ground);
    font: var(--t-s) / 1.6 var(--mono);
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }
</style>
