<script lang="ts">
  // The fields behind the defaults of a new VM.
  import Check from '../../ui/Check.svelte';
  import Field from '../../ui/Field.svelte';
  import SizeField from '../../ui/SizeField.svelte';
  import { GIB, MIB } from '../../ui/sizes';
  import { size } from '../../ui/units';
  import { t } from '../../ui/words';
  import { cpuTypes } from '../hardware/cpuTypes.svelte';
  import { memoryLimit, spaceLimit } from '../hardware/limits';
  import { plain } from '../settings/kinds';
  import { withRoom } from '../storages';
  import type { Plan } from './plan.svelte';

  const { plan }: { plan: Plan } = $props();

  const types = cpuTypes(() => (plan.template ? '' : (plan.node?.node ?? '')));
  const { chosen, hardware } = $derived(plan);
  const nodes = $derived(
    plan.candidates.map(({ node, mem, maxmem }) => ({
      value: node,
      label: maxmem && mem !== undefined ? t('{node}, {size} free', { node, size: size(maxmem - mem) }) : node,
    })),
  );
  const pinned = $derived(
    plan.template ? t('The node of the template.') : plan.image?.node ? t('The only node that has the image.') : undefined,
  );
</script>

<Field name="node" label={t('Node')} options={nodes} hint={pinned} bind:value={() => plan.node?.node ?? '', node => (chosen.node = node)} />
{#if !plan.template}
  <div class="pair even">
    <Field name="cores" label={t('Cores')} type="number" bind:value={() => hardware.cores, cores => (chosen.cores = cores)} />
    <SizeField
      name="memory"
      label={t('Memory')}
      unit={MIB}
      limit={memoryLimit(plan.node)}
      bind:value={() => hardware.memory, memory => (chosen.memory = memory)}
    />
  </div>
  <Field
    name="cpu"
    label={t('CPU type')}
    options={types.options.length ? types.options : plain(hardware.cpu)}
    warning={types.error}
    bind:value={() => hardware.cpu, cpu => (chosen.cpu = cpu)}
  />
{/if}
<div class="pair">
  <Field
    name="storage"
    label={t('Storage')}
    options={withRoom(plan.storages)}
    bind:value={() => plan.storage?.storage ?? '', storage => (chosen.storage = storage)}
  />
  {#if !plan.template}<SizeField
      name="disk"
      label={t('Disk size')}
      unit={GIB}
      limit={spaceLimit(plan.storage)}
      bind:value={() => hardware.disk, disk => (chosen.disk = disk)}
    />{/if}
</div>
{#if !plan.template}
  <div class="pair even">
    <Field
      name="bridge"
      also={['net0']}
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
  <div class="pair even">
    <Check name="bios" label={t('UEFI (OVMF, q35)')} bind:checked={() => hardware.uefi, uefi => (chosen.uefi = uefi)} />
    <Check name="tpmstate0" label="TPM 2.0" bind:checked={() => hardware.tpm, tpm => (chosen.tpm = tpm)} />
    <Check name="agent" label={t('Guest agent')} bind:checked={plan.agent} />
    <Check name="onboot" label={t('Start at boot')} bind:checked={plan.onboot} />
  </div>
{/if}
