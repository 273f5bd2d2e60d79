<script lang="ts">
  // Queries a fence device for the power state of its nodes, and shows the result.
  import type { FenceSwitchReading } from '../api/answers';
  import { call } from '../api/session.svelte';
  import { changed } from '../ha/ha';
  import Problem from '../ha/Problem.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Icon from '../ui/Icon.svelte';
  import { say } from '../ui/messages';
  import { capital, t } from '../ui/words';

  /** `useCipher` is absent if the user may not edit the device. */
  const { device, useCipher, close }: { device: string; useCipher?: (cipher: number) => void; close: () => void } = $props();

  const test = () => call<FenceSwitchReading[]>('POST', `/cluster/ha/quorate/fence/${encodeURIComponent(device)}/test`).finally(changed);
  let results = $state(test());

  function sentence({ node, power, seconds = 0 }: FenceSwitchReading): string {
    if (!power || power === 'unknown') {
      return t('The power state of {node} is unknown.', { node });
    }
    return power === 'on'
      ? t('{node} is powered on (response in {seconds}\u00a0s).', { node, seconds })
      : t('{node} is powered off (response in {seconds}\u00a0s).', { node, seconds });
  }
</script>

{#snippet aside()}<button class="button" type="button" onclick={() => (results = test())}>{t('Test again')}</button>{/snippet}

<Dialog title={t('Test of the fence device {name}', { name: device })} {aside} {close}>
  <p>{t('The test queries the power state without changing it. Only a drill proves that the device powers off the right node.')}</p>
  <div role="status">
    {#await results}
      <p class="dim"><Icon shape="busy" tone="busy" /> {t('testing…')}</p>
      <p class="dim">{t('If the device does not respond or refuses the login, the test can take more than a minute.')}</p>
    {:then rows}
      {#if !rows.length}<Problem text={t('The device has no usable connection to a node.')} />{/if}
      <ul class="lines">
        {#each rows as row, index (index)}
          {const { cipher } = $derived(row)}
          <li>
            <p>
              <Icon shape={row.passed ? 'ok' : 'warn'} tone={row.passed ? 'ok' : 'bad'} />
              <b>{row.switch}: {row.passed ? t('passed') : t('failed')}</b>
            </p>
            <p>
              {sentence(row)}
              {#if row.power === 'unknown'}{capital(row.detail ?? '')}{/if}
            </p>
            {#if row.power !== 'unknown'}<Problem text={say(row, 'warning')} />{/if}
            {#if cipher && useCipher}
              <p>
                <button class="link" type="button" onclick={() => useCipher(cipher)}>{t('Use cipher suite {cipher}…', { cipher })}</button>
              </p>
            {:else if row.hint}
              <p class="dim">{capital(say(row, 'hint'))}</p>
            {/if}
          </li>
        {/each}
      </ul>
    {:catch error}
      <Problem text={error.message} />
    {/await}
  </div>
</Dialog>
