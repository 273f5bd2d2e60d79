<script lang="ts">
  // The bus of a new drive; the drive gets its first free slot.
  import { untrack } from 'svelte';
  import Field from '../../ui/Field.svelte';
  import { t } from '../../ui/words';
  import { free, type Config } from '../hardware';
  import { BUSES } from './names';

  let { config, cd = false, key = $bindable() }: { config: Config; cd?: boolean; key: string } = $props();

  const proposed = untrack(() => key);
  const options = $derived(
    Object.entries(BUSES)
      .filter(([bus]) => !cd || bus !== 'virtio')
      .map(([bus, name]) => ({ name, value: proposed.startsWith(bus) ? proposed : free(config, bus) }))
      .filter(({ value }) => value)
      .map(({ name, value }) => ({ value, label: `${name} (${value})` })),
  );
</script>

<Field name="bus" label={t('Bus')} {options} bind:value={key} />
