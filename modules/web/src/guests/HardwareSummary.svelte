<script lang="ts">
  // A guest's main hardware, with the addresses and the operating system that it reports.
  import type { AgentResult } from '../api/answers';
  import { live, type Answer } from '../api/live.svelte';
  import Awaited from '../ui/Awaited.svelte';
  import Icon from '../ui/Icon.svelte';
  import Section from '../ui/Section.svelte';
  import { t } from '../ui/words';
  import { addressesIn, agentAnswers, linksPath, type Links } from './addresses';
  import { mainHardware, optionText } from './describe';
  import DeviceIcon from './DeviceIcon.svelte';
  import { pathOf, type Guest } from './guests';
  import type { Config } from './hardware';
  import { mayConfigure } from './operations';

  const { guest, answer }: { guest: Guest; answer: Answer<Config> } = $props();

  const config = $derived(answer.data ?? {});
  const isVm = $derived(guest.type === 'qemu');
  const links = live<Links>(() => linksPath(guest, config), 30);
  const answers = $derived(agentAnswers(guest, config) && links.data !== undefined && !links.error);
  const system = live<AgentResult & { result: { 'pretty-name'?: string } }>(
    () => (answers ? `${pathOf(guest)}/agent/get-osinfo` : ''),
    300,
  );
  const os = $derived(system.data?.result['pretty-name'] ?? (config.ostype ? optionText('ostype', String(config.ostype)) : ''));
</script>

{#snippet end()}<a href="#/guest/{guest.vmid}/{isVm ? 'hardware' : 'resources'}">
    {mayConfigure(guest) ? t('Edit') : t('Details')}
  </a>{/snippet}

<Section title={isVm ? t('Hardware') : t('Resources')} {end}>
  <Awaited of={answer} rows={6} />
  <dl class="props">
    {#each answer.data ? mainHardware(guest.type, config) : [] as { key, label, text } (key)}<div>
        <dt><DeviceIcon {key} {config} />{label}</dt>
        <dd>{text}</dd>
      </div>{/each}
    {#if links.error}
      <div>
        <dt><Icon shape="network" tone="device" />{t('IP addresses')}</dt>
        <dd>
          <Icon shape="warn" tone="warn" />
          {isVm ? t('unknown: the guest agent is not responding. Check that qemu-guest-agent runs in the guest.') : links.error.message}
        </dd>
      </div>
    {:else if links.data}
      <div>
        <dt><Icon shape="network" tone="device" />{t('IP addresses')}</dt>
        <dd class="num">
          {#each addressesIn(links.data) as address, index (index)}<p>{address}</p>{:else}{t('none yet')}{/each}
        </dd>
      </div>
    {/if}
    {#if os}<div>
        <dt><Icon shape="disc" tone="device" />{t('Operating system')}</dt>
        <dd>{os}</dd>
      </div>{/if}
  </dl>
</Section>
