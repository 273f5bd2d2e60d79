<script lang="ts">
  // Edits the settings that the server lists.
  import { edits, type Values } from '../api/edit';
  import { call } from '../api/session.svelte';
  import { changed } from '../ha/ha';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import Folded from '../ui/Folded.svelte';
  import { say } from '../ui/messages';
  import { t } from '../ui/words';
  import { choiceWord, isAction, type Setting, type Settings } from './impairments';

  const { settings, close }: { settings: Settings; close: () => void } = $props();

  const PROBE_EXAMPLE = 'vmbr0@192.0.2.1';

  const initial = (): Values => Object.fromEntries(settings.options.map(({ key, value }) => [key, value]));
  const form = $state(initial());
  const actions = $derived(settings.options.filter(isAction));

  const choices = (setting: Setting) =>
    setting.choices.length ? setting.choices.map(value => ({ value, label: choiceWord(value) })) : undefined;
  const recommend = () => actions.forEach(({ key, recommended }) => (form[key] = recommended));

  async function save() {
    const changes = edits(initial(), form);
    if (Object.keys(changes).length) {
      await call('PUT', '/cluster/ha/quorate/impairments/options', { ...changes, digest: settings.digest });
      changed();
    }
  }
</script>

{#snippet field(setting: Setting)}
  <Field
    name={setting.key}
    label={say(setting, 'description')}
    bind:value={form[setting.key]}
    options={choices(setting)}
    placeholder={setting.key === 'uplink-probes' ? PROBE_EXAMPLE : setting.fallback}
  />
{/snippet}

<Dialog title={t('Settings for impaired nodes')} action={t('Save')} run={save} {close}>
  {#each actions as setting (setting.key)}{@render field(setting)}{/each}
  <p><button type="button" class="link" onclick={recommend}>{t('Use the recommended actions')}</button></p>
  <p class="dim">{t('Only HA guests are moved. A container is restarted when it migrates.')}</p>
  <Folded title={t('Grace periods and limits')}>
    {#each settings.options.filter(each => !isAction(each)) as setting (setting.key)}{@render field(setting)}{/each}
  </Folded>
</Dialog>
