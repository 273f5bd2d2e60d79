<script lang="ts">
  // The node, size and network of a new container.
  import { may } from '../../api/session.svelte';
  import type { NodeRow } from '../../guests/guests';
  import { memoryLimit, spaceLimit } from '../../guests/hardware/limits';
  import { withRoom } from '../../guests/storages';
  import Field from '../../ui/Field.svelte';
  import SizeField from '../../ui/SizeField.svelte';
  import { GIB, MIB } from '../../ui/sizes';
  import { size } from '../../ui/units';
  import { t } from '../../ui/words';
  import AddressFields from '../AddressFields.svelte';
  import type { Plan } from './plan.svelte';
  import EnableContent from '../../storage/EnableContent.svelte';

  const { plan }: { plan: Plan } = $props();

  const { form, chosen } = $derived(plan);

  /** A node's memory is unknown without Sys.Audit. */
  const option = ({ node, mem, maxmem }: NodeRow) => ({
    value: node,
    label: maxmem && mem !== undefined ? t('{node}, {size} free', { node, size: size(maxmem - mem) }) : node,
  });
</script>

<div class="pair even">
  <Field
    name="node"
    label={t('Node')}
    options={plan.candidates.map(option)}
    hint={plan.candidates.length < plan.nodes.length ? t('Only the nodes that have the template.') : undefined}
    bind:value={() => plan.node?.node ?? '', node => (chosen.node = node)}
  />
  {#if may('VM.Config.CPU')}<Field
      name="cores"
      label={t('Cores')}
      type="number"
      placeholder={t('all cores of the node')}
      bind:value={form.cores}
    />{/if}
</div>
{#if may('VM.Config.Memory')}
  <div class="pair even">
    <SizeField name="memory" label={t('Memory')} unit={MIB} limit={memoryLimit(plan.node)} bind:value={form.memory} />
    <SizeField name="swap" label={t('Swap')} unit={MIB} bind:value={form.swap} />
  </div>
{/if}
<div class="pair even">
  <Field
    name="storage"
    label={t('Storage')}
    options={withRoom(plan.storages)}
    warning={plan.offer && !plan.storage ? t('This node has no active storage for containers that you may use.') : undefined}
    bind:value={() => plan.storage?.storage ?? '', storage => (chosen.storage = storage)}
  />
  {#if may('VM.Config.Disk')}<SizeField
      name="rootfs"
      label={t('Root disk')}
      unit={GIB}
      limit={spaceLimit(plan.storage)}
      bind:value={form.disk}
    />{/if}
</div>
{#if plan.node && plan.offer && !plan.storage}{const { node } = $derived(plan.node)}<EnableContent
    {node}
    content="rootdir"
    enabled={() => plan.inventory.updateContent(node)}
  />{/if}
{#if may('VM.Config.Network')}
  <div class="pair even">
    <Field
      name="bridge"
      label={t('Bridge')}
      known={plan.bridges}
      placeholder={t('no network device')}
      hint={plan.bridges.length ? undefined : t('You do not have the SDN.Use privilege on any bridge of this node.')}
      bind:value={() => plan.bridge, bridge => (chosen.bridge = bridge)}
    />
    <Field
      name="tag"
      label={t('VLAN tag')}
      type="number"
      placeholder={t('none')}
      bind:value={() => plan.vlan, vlan => (chosen.vlan = vlan)}
    />
  </div>
  {#if plan.bridge}
    <AddressFields key="net0" family={4} bind:ip={form.ip} bind:gateway={form.gw} />
    <AddressFields key="net0" family={6} bind:ip={form.ip6} bind:gateway={form.gw6} />
  {/if}
{/if}
