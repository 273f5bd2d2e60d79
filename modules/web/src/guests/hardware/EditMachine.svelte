<script lang="ts">
  import type { MachineTypeRow } from '../../api/answers';
  import { live } from '../../api/live.svelte';
  import { t } from '../../ui/words';
  import ConfigDialog from '../settings/ConfigDialog.svelte';
  import Input from '../settings/Input.svelte';
  import { named, plain, type Editor } from '../settings/kinds';
  import { CHIPSETS, withDefault } from './names';

  const editor: Editor = $props();

  const versions = live<MachineTypeRow[]>(() => `/nodes/${editor.guest.node}/capabilities/qemu/machines`, 600);
  const options = $derived([...named(withDefault(CHIPSETS, 'pc')), ...plain(...(versions.data ?? []).map(each => each.id))]);
</script>

<ConfigDialog {...editor}>
  <Input
    at="machine.type"
    label={t('Machine')}
    {options}
    warning={versions.error?.message}
    hint={t('The guest sees another machine type or version as new hardware, and may rename its network devices.')}
  />
  <Input at="machine.viommu" label="vIOMMU" options={named({ '': t('none'), intel: t('Intel (q35 only)'), virtio: 'VirtIO' })} />
</ConfigDialog>
