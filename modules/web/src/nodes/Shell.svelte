<script lang="ts">
  import Viewer from '../console/Viewer.svelte';
  import { t } from '../ui/words';
  import type { NodeProperties } from './node';

  const { node, path, online }: NodeProperties = $props();

  /** The page's properties are rebuilt with each poll, which must not reconnect the shell. */
  const where = $derived(path);
  const runs = $derived(online);
</script>

{#snippet title()}<h2 class="unseen">{t('Shell')}</h2>{/snippet}
{#snippet off()}<p class="empty">{t('{name} is offline.', { name: node })}</p>{/snippet}

<Viewer {title} {off} path={where} serial {runs} />
