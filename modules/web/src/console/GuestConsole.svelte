<script lang="ts">
  // A VM's screen or serial port, or a container's terminal.
  import type { Snippet } from 'svelte';
  import { live } from '../api/live.svelte';
  import { place, vary } from '../frame/place.svelte';
  import { address } from '../frame/route';
  import { isOffline, pathOf } from '../guests/guests';
  import type { Config } from '../guests/hardware';
  import { isMigrating } from '../guests/migration';
  import { power } from '../guests/power';
  import Power from '../guests/Power.svelte';
  import type { TabProperties } from '../guests/tabs';
  import type { Task } from '../tasks/tasks';
  import { t } from '../ui/words';
  import { consolesOf } from './consoles';
  import Viewer from './Viewer.svelte';

  /** With a title it stands alone; otherwise it is a tab of the guest's page. */
  const { guest, resources, title }: TabProperties & { title?: Snippet } = $props();

  const isVm = $derived(guest.type === 'qemu');
  const offline = $derived(isOffline(guest, resources.data));
  const runs = $derived(!offline && guest.status !== 'stopped');
  const tasks = live<Task[]>(() => '/cluster/tasks', 3);
  const config = live<Config>(() => (isVm && runs ? `${pathOf(guest)}/config?current=1` : ''), 60);

  const known = $derived(!isVm || config.data !== undefined || config.error !== undefined);
  const has = $derived(isVm ? consolesOf(config.data ?? {}) : { screen: false, serial: true });
  const wish = $derived(place().query.get('serial') === '1');
  const serial = $derived(!has.screen || (wish && has.serial));

  const detach = () =>
    window.open(
      address(`console/${guest.vmid}`, { serial: wish ? '1' : '' }),
      `quorate-console-${guest.vmid}`,
      'popup,width=1100,height=820',
    );
</script>

{#snippet choices()}
  {#if title}<Power {guest} />{:else}<button class="button" onclick={detach}>{t('New window')}</button>{/if}
  {#if has.screen && has.serial}<button class="button" onclick={() => vary({ serial: serial ? '' : '1' })}>
      {serial ? t('Screen') : t('Serial console')}
    </button>{/if}
{/snippet}

{#snippet off()}
  {const [start] = $derived(power(guest))}
  <p class="empty">
    {#if offline}
      {t('Status unknown: {node} is offline', { node: guest.node })}
    {:else if runs}
      {t('This VM has neither a display nor a serial port. Add one under Hardware, and reboot the VM.')}
    {:else}
      {t('{name} is not running.', { name: guest.name })}
      {#if start}<button class="button is-main" onclick={start.run}>{start.label}</button>{/if}
    {/if}
  </p>
{/snippet}

<Viewer
  {title}
  {choices}
  {off}
  path={known ? pathOf(guest) : undefined}
  {serial}
  runs={runs && (has.screen || has.serial)}
  moving={isMigrating(guest, tasks.data)}
/>
