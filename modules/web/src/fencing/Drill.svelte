<script lang="ts">
  // Lets a fence device or the watchdog of an empty node fire once, and shows the times.
  import type { PowerResult } from '../api/answers';
  import { call } from '../api/session.svelte';
  import { changed } from '../ha/ha';
  import Confirm from '../ui/Confirm.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import Icon from '../ui/Icon.svelte';
  import { list, t } from '../ui/words';
  import { hasDevice, type Connection } from './power';

  const { node, connections, close }: { node: string; connections: Connection[]; close: () => void } = $props();

  const methods = $derived([
    ...connections.filter(row => hasDevice([row], node)).map(row => ({ value: row.switch, label: row.switch })),
    { value: '', label: t('Watchdog') },
  ]);
  // svelte-ignore state_referenced_locally
  let device = $state(methods[0].value);
  let result = $state<PowerResult>();

  async function run() {
    result = await call<PowerResult>(
      'POST',
      `/cluster/ha/quorate/fencing/${encodeURIComponent(node)}/drill`,
      device ? { device } : { watchdog: '1' },
    ).finally(changed);
    return false;
  }
</script>

{#if result}
  <Dialog title={t('Fencing drill of {node}', { node })} {close}>
    <p role="status">
      <Icon shape="ok" tone="ok" />
      {t('The drill passed with {devices}. The node is booting.', { devices: result.watchdog ?? list(result.switches ?? []) })}
    </p>
    <dl class="props">
      {#if result['off-seconds'] !== undefined}<div>
          <dt>{t('Power-off verified')}</dt>
          <dd>{t('after {n}\u00a0s', { n: result['off-seconds'] })}</dd>
        </div>{/if}
      {#if result['left-seconds'] !== undefined}<div>
          <dt>{t('Left the cluster')}</dt>
          <dd>{t('after {n}\u00a0s', { n: result['left-seconds'] })}</dd>
        </div>{/if}
    </dl>
  </Dialog>
{:else}
  <Confirm
    title={t('Fencing drill of {node}', { node })}
    text={t(
      'The node is really powered off or reset, without a shutdown, and then boots again. The drill is refused while guests are running on it, or if the cluster would lose quorum.',
    )}
    action={t('Run drill')}
    typed={node}
    {run}
    {close}
  >
    <Field
      name="device"
      label={t('Fencing method')}
      bind:value={device}
      options={methods}
      hint={device ? t('All connections with the same priority are used.') : undefined}
    />
  </Confirm>
{/if}
