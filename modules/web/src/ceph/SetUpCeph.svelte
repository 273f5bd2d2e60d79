<script lang="ts">
  // Sets up Ceph with monitors on three nodes. Completed steps are skipped, so it can be retried.
  import type { CephDaemon } from '../api/answers';
  import { lookAgain } from '../api/live.svelte';
  import { call } from '../api/session.svelte';
  import { ended } from '../guests/operations';
  import Confirm from '../ui/Confirm.svelte';
  import Field from '../ui/Field.svelte';
  import Icon from '../ui/Icon.svelte';
  import { list, t } from '../ui/words';
  import { hasMonitor } from './ceph';

  const { nodes, close }: { nodes: string[]; close: () => void } = $props();

  /** More monitors are not needed to tolerate one node failure. */
  const MONITORS = 3;

  let network = $state('');
  let copies = $state('');
  let steps = $state<{ what: string; done: boolean }[]>([]);

  async function step(what: string, how: () => Promise<unknown>) {
    steps.push({ what, done: false });
    await how();
    steps[steps.length - 1].done = true;
  }

  const task = async (path: string, parameters: Record<string, string> = {}) => ended(await call<string | null>('POST', path, parameters));

  async function run() {
    steps = [];
    const [first, second] = nodes;
    for (const node of nodes) {
      await step(t('Ceph packages on {node}', { node }), () => task(`/nodes/${node}/ceph/install`));
    }
    const begun = await call<string>('GET', `/nodes/${first}/ceph/cfg/raw`);
    if (!begun) {
      await step(t('Ceph configuration'), () =>
        task(`/nodes/${first}/ceph/init`, { ...(network ? { network } : {}), ...(copies ? { 'cluster-network': copies } : {}) }),
      );
    }
    const there = hasMonitor(begun) ? await call<CephDaemon[]>('GET', `/nodes/${first}/ceph/mon`) : [];
    for (const node of nodes.slice(0, MONITORS).filter(each => !there.some(monitor => monitor.host === each))) {
      await step(t('Monitor on {node}', { node }), () => task(`/nodes/${node}/ceph/mon/${node}`));
    }
    const managers = await call<CephDaemon[]>('GET', `/nodes/${first}/ceph/mgr`);
    if (second && managers.length < 2) {
      await step(t('Standby manager on {node}', { node: second }), () => task(`/nodes/${second}/ceph/mgr/${second}`));
    }
    lookAgain(/ceph/);
  }
</script>

<Confirm
  title={t('Set up Ceph')}
  text={t('Ceph’s packages are installed on {names}, and monitors are created on up to three of them. No disk is changed yet.', {
    names: list(nodes),
  })}
  action={t('Set up')}
  {run}
  {close}
>
  <div class="pair even">
    <Field
      name="network"
      label={t('Public network')}
      bind:value={network}
      placeholder="10.0.3.0/24"
      hint={t('10 Gbit/s or faster, for monitor and guest traffic.')}
    />
    <Field
      name="cluster-network"
      label={t('Cluster network (replication)')}
      bind:value={copies}
      placeholder={t('same as public network')}
    />
  </div>
  {#if steps.length}
    <ul class="lines" role="status">
      {#each steps as each (each.what)}<li>
          <Icon shape={each.done ? 'ok' : 'busy'} tone={each.done ? 'ok' : 'busy'} word={each.done ? t('done') : t('running')} />
          {each.what}
        </li>{/each}
    </ul>
  {/if}
</Confirm>
