<script lang="ts">
  // A guest's notes.
  import { may } from '../api/session.svelte';
  import { open } from '../frame/dialogs.svelte';
  import Markdown from '../ui/Markdown.svelte';
  import Section from '../ui/Section.svelte';
  import { t } from '../ui/words';
  import ChangeValue from './change/ChangeValue.svelte';
  import type { Guest } from './guests';
  import type { Config, Part } from './hardware';

  const { guest, config }: { guest: Guest; config: Config } = $props();

  const part: Part = { key: 'description', kind: 'value', label: t('Notes'), text: '' };
</script>

{#snippet edit()}{#if may('VM.Config.Options')}<button class="link" onclick={() => open(ChangeValue, { guest, config, part })}>{config.description ? t('Edit') : t('Add notes')}</button>{/if}{/snippet}

<Section title={t('Notes')} end={edit}>
  {#if config.description}<div class="notes"><Markdown text={String(config.description)} /></div>{:else}<p class="empty dim">{t('No notes for this guest.')}</p>{/if}
</Section>
