<script lang="ts">
  // Sets up Ceph with monitors on three nodes. Completed steps are skipped, so it can be retried.
  import { lookAgain } from '../api/live.svelte';
  import { call } from '../api/session.svelte';
  import { ended } from '../guests/actions';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import Icon from '../ui/Icon.svelte';
  import { t } from '../ui/words';
  import type { Daemon } from './ceph';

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
      await step(t('Ceph’s programs on {node}', { node }), () => task(`/nodes/${node}/ceph/install`));
    }
    const begun = await call<string>('GET', `/nodes/${first}/ceph/cfg/raw`);
    if (!begun) {
      await step(t('its configuration'), () => task(`/nodes/${first}/ceph/init`, { ...(network ? { network } : {}), ...(copies ? { 'cluster-network': copies } : {}) }));
    }
    const there = await call<Daemon[]>('GET', `/nodes/${first}/ceph/mon`).catch(() => []);
    for (const node of nodes.slice(0, MONITORS).filter(each => !there.some(monitor => monitor.host === each))) {
      await step(t('a monitor on {node}', { node }), () => task(`/nodes/${node}/ceph/mon/${node}`));
    }
    const managers = await call<Daemon[]>('GET', `/nodes/${first}/ceph/mgr`);
    if (second && managers.length < 2) {
      await step(t('a second manager on {node}', { node: second }), () => task(`/nodes/${second}/ceph/mgr/${second}`));
    }
    lookAgain(/ceph/);
  }
</script>

<Dialog title={t('Set Ceph up')} action={t('Set it up')} {run} {close}>
  <p>{t('Ceph keeps copies of all disks on several nodes, so that guests run on any of them. It needs three nodes and an empty disk in each.')}</p>
  <div class="pair even">
    <Field name="network" label={t('Its network')} bind:value={network} placeholder="10.0.3.0/24" hint={t('10 Gbit/s or more, for monitors and guests.')} />
    <Field name="cluster-network" label={t('One for the copies')} bind:value={copies} placeholder={t('the same')} />
  </div>
  {#if steps.length}
    <ul class="lines" role="status">{#each steps as each (each.what)}<li><Icon shape={each.done ? 'ok' : 'busy'} tone={each.done ? 'ok' : 'busy'} word={each.done ? t('done') : t('runs')} /> {each.what}</li>{/each}</ul>
  {/if}
</Dialog>
