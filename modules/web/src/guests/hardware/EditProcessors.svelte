<script lang="ts">
  import { live } from '../../api/live.svelte';
  import { t } from '../../ui/words';
  import { nodesIn, type Resource } from '../guests';
  import ConfigDialog from '../settings/ConfigDialog.svelte';
  import { Draft } from '../settings/draft.svelte';
  import Input from '../settings/Input.svelte';
  import type { Editor } from '../settings/kinds';
  import { cpuTypes } from './cpuTypes.svelte';

  const editor: Editor = $props();

  // svelte-ignore state_referenced_locally
  const draft = new Draft(editor.config);
  const types = cpuTypes(() => editor.guest.node);
  const resources = live<Resource[]>(() => '/cluster/resources', 3);

  const node = $derived(nodesIn(resources.data).find(each => each.node === editor.guest.node));
  const total = $derived(Number(draft.get('cores') || 1) * Number(draft.get('sockets') || 1));
  const tooMany = $derived(
    node?.maxcpu && total > node.maxcpu
      ? t('This is more than the {n} CPUs that {node} has.', { n: node.maxcpu, node: node.node })
      : undefined,
  );
</script>

<ConfigDialog {...editor} {draft}>
  <div class="pair even">
    <Input at="cores" label={t('Cores')} type="number" placeholder="1" hint={t('Per socket.')} warning={tooMany} />
    <Input at="sockets" label={t('Sockets')} type="number" placeholder="1" />
  </div>
  <Input
    at="cpu.cputype"
    label={t('Type')}
    options={[{ value: '', label: t('Default ({value})', { value: 'kvm64' }) }, ...types.options]}
    warning={types.error}
    hint={t('"host" is the fastest, but allows live migration only between nodes with identical CPUs.')}
  />
  <div class="pair even">
    <Input
      at="vcpus"
      label={t('vCPUs')}
      type="number"
      placeholder={String(total || '')}
      hint={t('The cores that are plugged in at the start.')}
    />
    <Input at="cpulimit" label={t('CPU limit')} placeholder={t('unlimited')} hint={t('In CPUs of the node, such as 1.5.')} />
    <Input
      at="cpuunits"
      label={t('CPU units')}
      type="number"
      placeholder={t('default')}
      hint={t('The guest’s weight when CPU time is scarce.')}
    />
  </div>
  <Input at="numa" label="NUMA" absent={false} hint={t('Required for memory hotplug.')} />
</ConfigDialog>
