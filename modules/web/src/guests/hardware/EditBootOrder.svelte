<script lang="ts">
  import { tick } from 'svelte';
  import { ApiError } from '../../api/request';
  import { t } from '../../ui/words';
  import ConfigDialog from '../settings/ConfigDialog.svelte';
  import type { Editor } from '../settings/kinds';
  import type { Typed } from '../settings/values';
  import { bootable, bootOrder } from './boot';
  import { DEVICES } from './devices';

  const editor: Editor = $props();

  // svelte-ignore state_referenced_locally
  const { config } = editor;
  const had = bootOrder(config).filter(key => key in config);
  const devices = $state(
    [...new Set([...had, ...bootable(config)])].map(key => ({
      key,
      on: had.includes(key),
      kind: DEVICES.find(kind => kind.matches?.(key, String(config[key]))),
    })),
  );
  let moved = $state('');

  /** The button keeps the focus, which it loses when its row is moved in the document. */
  async function move(from: number, to: number, button: HTMLElement) {
    if (devices[to]) {
      devices.splice(to, 0, ...devices.splice(from, 1));
      moved = t('{device} is now at position {n}.', { device: devices[to].key, n: to + 1 });
      await tick();
      button.focus();
    }
  }

  function decide(): Typed {
    const order = devices.filter(device => device.on).map(device => device.key);
    if (order.length === 0) {
      throw new ApiError(0, t('Select at least one device.'));
    }
    return order.join() === had.join() ? {} : { boot: `order=${order.join(';')}`, bootdisk: '' };
  }
</script>

<ConfigDialog {...editor} {decide}>
  <p class="dim">{t('The guest tries the selected devices from top to bottom.')}</p>
  <ol class="lines">
    {#each devices as device, index (device.key)}
      <li>
        <label class="check">
          <input type="checkbox" bind:checked={device.on} /><span>
            {device.kind?.label(device.key) ?? device.key}<br /><span class="dim">{device.kind?.text(config, device.key)}</span>
          </span>
        </label>
        <button
          type="button"
          class="button"
          aria-label="{t('Move up')}: {device.key}"
          aria-disabled={index === 0}
          onclick={event => move(index, index - 1, event.currentTarget)}
        >
          ↑
        </button>
        <button
          type="button"
          class="button"
          aria-label="{t('Move down')}: {device.key}"
          aria-disabled={index === devices.length - 1}
          onclick={event => move(index, index + 1, event.currentTarget)}
        >
          ↓
        </button>
      </li>
    {/each}
  </ol>
  <p class="unseen" role="status">{moved}</p>
</ConfigDialog>

<style>
  li {
    display: flex;
    align-items: center;
    gap: var(--s-2);
  }
  label {
    flex: 1;
    min-inline-size: 0;
    overflow-wrap: anywhere;
  }
  [aria-disabled='true'] {
    border-color: var(--line);
    color: var(--off);
    cursor: default;
  }
</style>
