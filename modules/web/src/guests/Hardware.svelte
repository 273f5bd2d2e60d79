<script lang="ts">
  // A guest's hardware; each value opens its editor.
  import { live, lookAgain } from '../api/live.svelte';
  import { call, may } from '../api/session.svelte';
  import { open } from '../frame/dialogs.svelte';
  import { attempt } from '../frame/messages.svelte';
  import Awaited from '../ui/Awaited.svelte';
  import Menu from '../ui/Menu.svelte';
  import Section from '../ui/Section.svelte';
  import { t } from '../ui/words';
  import { label } from './actions';
  import AddDisk from './change/AddDisk.svelte';
  import ChangeCard from './change/ChangeCard.svelte';
  import ChangeCd from './change/ChangeCd.svelte';
  import ChangeCloudInit from './change/ChangeCloudInit.svelte';
  import ChangeDisk from './change/ChangeDisk.svelte';
  import ChangeMemory from './change/ChangeMemory.svelte';
  import ChangeProcessors from './change/ChangeProcessors.svelte';
  import ChangeValue from './change/ChangeValue.svelte';
  import type { Guest } from './guests';
  import { free, labelOf, partsIn, type Config, type Kind, type Part } from './hardware';

  const { guest, config }: { guest: Guest; config: Config } = $props();

  interface Waiting {
    key: string;
    value?: string | number;
    pending?: string | number;
    delete?: number;
  }

  const EDITORS = { processors: ChangeProcessors, memory: ChangeMemory, disk: ChangeDisk, cd: ChangeCd, card: ChangeCard, value: ChangeValue } satisfies Record<Kind, unknown>;
  const PRIVILEGES: Record<Kind, string> = { processors: 'VM.Config.CPU', memory: 'VM.Config.Memory', disk: 'VM.Config.Disk', cd: 'VM.Config.CDROM', card: 'VM.Config.Network', value: 'VM.Config.Options' };

  const path = $derived(`/nodes/${guest.node}/qemu/${guest.vmid}`);
  const pending = live<Waiting[]>(() => `${path}/pending`, 10);
  const waiting = $derived((pending.data ?? []).filter(row => row.pending !== undefined || row.delete));

  const edit = (part: Part) => open(EDITORS[part.kind], { guest, config, part });
  const added = (kind: Kind, key: string): Part => ({ key, kind, label: key, text: '' });

  const additions = $derived([
    { label: t('Disk…'), run: () => open(AddDisk, { guest, config }) },
    { label: t('Network device…'), run: () => edit(added('card', free(config, 'net'))) },
    { label: t('CD drive…'), run: () => edit({ ...added('cd', free(config, 'ide')), label: t('CD drive {key}', { key: free(config, 'ide') }) }) },
    { label: t('Cloud-init…'), hint: t('user, SSH keys and network for a cloud image'), run: () => open(ChangeCloudInit, { guest, config }) },
    { label: t('Other option…'), hint: t('start order, display, serial port, …'), run: () => edit(added('value', '')) },
  ]);

  const revert = (key: string) =>
    attempt(t('Could not revert the pending change of {guest}', { guest: label(guest) }), async () => {
      await call('PUT', `${path}/config`, { revert: key });
      lookAgain(/config|pending/);
    });
</script>

{#snippet add()}{#if may('VM.Config.Disk') || may('VM.Config.Options')}<Menu label={t('Add')} about={t('Hardware')} quiet choices={additions} />{/if}{/snippet}

<Section title={t('Hardware')} end={add}>
  <dl class="props">
    {#each partsIn(config) as part (part.key)}
      <div>
        <dt>{part.label}</dt>
        <dd>{#if may(PRIVILEGES[part.kind])}<button class="link" title={t('Edit')} onclick={() => edit(part)}>{part.text || t('default')}</button>{:else}{part.text}{/if}</dd>
      </div>
    {/each}
  </dl>
  {#if waiting.length > 0}
    <div class="later">
      <h3>{t('Pending changes (applied at the next start)')}</h3>
      <dl class="props">
        {#each waiting as row (row.key)}
          {@const part = row.pending === undefined ? undefined : partsIn({ [row.key]: row.pending }).find(each => each.key === row.key)}
          <div><dt>{part?.label ?? labelOf(row.key)}</dt><dd>{row.delete ? t('default') : (part?.text ?? row.pending)} <button class="link" onclick={() => revert(row.key)}>{t('Undo')}</button></dd></div>
        {/each}
      </dl>
    </div>
  {:else if pending.error && !pending.data}
    <Awaited of={pending} />
  {/if}
</Section>
