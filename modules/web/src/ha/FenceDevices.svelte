<script lang="ts">
  // Fence devices and their status.
  import { live, lookAgain } from '../api/live.svelte';
  import { call, current } from '../api/session.svelte';
  import { open } from '../frame/dialogs.svelte';
  import Awaited from '../ui/Awaited.svelte';
  import Icon from '../ui/Icon.svelte';
  import Menu from '../ui/Menu.svelte';
  import Section from '../ui/Section.svelte';
  import { list, n, t } from '../ui/words';
  import ChangeFence from './ChangeFence.svelte';
  import type { FenceDevice } from './rules';

  interface Properties {
    nodes: string[];
    mayTest: boolean;
    /** Runs an action and shows its error. */
    remove: (refused: string, path: string) => void;
  }

  const { nodes, mayTest, remove }: Properties = $props();

  interface Answer {
    node: string;
    power: 'on' | 'off' | 'unknown';
    detail: string;
    switch?: string;
    passed?: number;
    hint?: string;
  }

  const devices = live<FenceDevice[]>(() => '/cluster/ha/quorate/fence', 15);
  const bare = $derived(nodes.filter(node => !devices.data?.some(device => device.nodes.some(place => place.split('/')[0] === node))));
  const isRoot = current()?.user === 'root@pam';

  /** The results of the device tests. */
  let told = $state.raw(new Map<string, Answer[] | Error | 'asked'>());
  const note = (device: string, answer: Answer[] | Error | 'asked') => (told = new Map(told).set(device, answer));

  async function test(device: string) {
    note(device, 'asked');
    note(device, await call<Answer[]>('POST', `/cluster/ha/quorate/fence/${device}/test`).catch((error: Error) => error));
    lookAgain(/ha/);
  }

  const POWER = { on: t('is powered on'), off: t('is powered off'), unknown: t('has an unknown power state') };
</script>

{#snippet add()}{#if isRoot}<button class="link" onclick={() => open(ChangeFence, { nodes: bare.length ? bare : nodes, all: nodes })}>{t('Add a fence device')}</button>{/if}{/snippet}

<Section title={t('Fence devices')} end={add}>
  <Awaited of={devices} rows={1} />
  {#if devices.data?.length === 0}
    <p class="empty">{t('No fence devices. With one for each node, guests fail over in seconds instead of minutes.')}</p>
  {/if}
  <ul class="lines">
    {#each devices.data ?? [] as device (device.device)}
      {@const answer = told.get(device.device)}
      <li class="rule">
        <span>
          <b>{device.device}</b> {t('controls {nodes}', { nodes: list(device.nodes.map(place => place.replace('/', `, ${t('plug')} `))) })} <span class="dim">{device.agent}{device.ip ? `, ${device.ip}` : ''}</span>
          {#if device.problem}<br /><span class="warn"><Icon shape="warn" /> {device.problem}</span>{/if}
          {#each device.warnings ?? [] as warning (warning)}<br /><span class="warn"><Icon shape="warn" /> {warning}</span>{/each}
          {#if answer === 'asked'}
            <br /><span class="dim"><Icon shape="busy" tone="busy" /> {t('testing…')}</span>
          {:else if answer instanceof Error}
            <br /><span class="bad"><Icon shape="warn" /> {answer.message}</span>
          {:else}
            {#each answer ?? [] as { node, power, detail, passed, hint, switch: name } (`${node} ${name}`)}
              {@const failed = power === 'unknown' || passed === 0}
              <br /><Icon shape={failed ? 'warn' : 'ok'} tone={failed ? 'bad' : 'ok'} /> {node} {POWER[power]}{#if power === 'unknown'}: <span class="bad">{detail}</span>{/if}
              {#if hint}<br /><span class="dim">{hint}</span>{/if}
            {/each}
          {/if}
        </span>
        {#if mayTest}
          <Menu
            label={t('Actions')}
            about={device.device}
            quiet
            choices={[
              { label: t('Test'), hint: t('queries the power state without changing it'), run: () => test(device.device) },
              ...(isRoot
                ? [
                    { label: t('Edit…'), run: () => open(ChangeFence, { device, nodes, all: nodes }) },
                    { label: t('Remove'), danger: true, run: () => remove(t('Could not remove {name}', { name: device.device }), `quorate/fence/${device.device}`) },
                  ]
                : []),
            ]}
          />
        {/if}
      </li>
    {/each}
  </ul>
  {#if devices.data?.length && bare.length > 0}
    <p class="last"><Icon shape="warn" tone="warn" /> {n(bare.length, '{nodes} has no fence device: if it fails, guests whose disks are not on Ceph take a minute or more to fail over.', '{nodes} have no fence device: if one fails, guests whose disks are not on Ceph take a minute or more to fail over.', { nodes: list(bare) })}</p>
  {/if}
</Section>
