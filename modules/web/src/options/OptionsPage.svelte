<script lang="ts">
  // Datacenter options; each value opens its editor.
  import { live } from '../api/live.svelte';
  import { may } from '../api/session.svelte';
  import { open } from '../frame/dialogs.svelte';
  import Awaited from '../ui/Awaited.svelte';
  import { t } from '../ui/words';
  import ChangeOption from './ChangeOption.svelte';
  import { settings, valueOf, type Options, type Setting } from './options';

  const options = live<Options>(() => '/cluster/options', 15);

  function text(setting: Setting, known: Options) {
    const value = valueOf(known, setting);
    return setting.choices?.find(choice => choice.value === value)?.label ?? (value || t('default'));
  }
</script>

<div class="head"><h1>{t('Datacenter options')}</h1></div>
<Awaited of={options} rows={8} />
{#if options.data}
  {@const known = options.data}
  <dl class="props">
    {#each settings() as setting (setting.key)}
      <div>
        <dt>{setting.label}</dt>
        <dd>{#if may('Sys.Modify')}<button class="link" title={t('Edit')} onclick={() => open(ChangeOption, { options: known, setting })}>{text(setting, known)}</button>{:else}{text(setting, known)}{/if}</dd>
      </div>
    {/each}
  </dl>
{/if}
