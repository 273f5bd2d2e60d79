<script lang="ts">
  // One of the cluster's resource mappings that the user may use.
  import type { ResourceMapping } from '../../api/answers';
  import { live } from '../../api/live.svelte';
  import { mayOn } from '../../api/session.svelte';
  import { t } from '../../ui/words';
  import Input from '../settings/Input.svelte';

  const { at, kind, label }: { at: string; kind: 'pci' | 'usb' | 'dir'; label: string } = $props();

  const mappings = live<ResourceMapping[]>(() => `/cluster/mapping/${kind}`, 60);
  const options = $derived(
    (mappings.data ?? [])
      .filter(({ id }) => mayOn(`/mapping/${kind}/${id}`, 'Mapping.Use'))
      .map(({ id, description }) => ({ value: id, label: description ? `${id}: ${description}` : id })),
  );
  const none = $derived(
    mappings.data && options.length === 0 ? t('There is no resource mapping of this kind that you may use.') : undefined,
  );
</script>

<Input {at} {label} {options} warning={mappings.error?.message ?? none} hint={t('A mapping names the same resource on several nodes.')} />
