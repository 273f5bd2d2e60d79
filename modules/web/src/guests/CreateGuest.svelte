<script lang="ts">
  // Creates a VM with working defaults; only a name is required.
  import { onDestroy, tick } from 'svelte';
  import { live, lookAgain, type Answer } from '../api/live.svelte';
  import { ApiError } from '../api/request';
  import { call, may, mayOn } from '../api/session.svelte';
  import { cluster } from '../frame/clusterState.svelte';
  import Check from '../ui/Check.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import { t } from '../ui/words';
  import AllOptions from './create/AllOptions.svelte';
  import Defaults from './create/Defaults.svelte';
  import HaRisks from './create/HaRisks.svelte';
  import { Plan } from './create/plan.svelte';
  import { risksOf } from './create/risks';
  import SourceFields from './create/SourceFields.svelte';
  import { stepsOf, type Step } from './create/steps';
  import { guestsIn, onlineIn, pathOf, type NodeRow, type Resource } from './guests';
  import type { Config } from './hardware';
  import { hasFormats } from './hardware/formats';
  import { freeId, idFlaw, nameFlaw } from './names';
  import PoolField from './PoolField.svelte';
  import EnableContent from '../storage/EnableContent.svelte';

  const { resources, close }: { resources: Answer<Resource[]>; close: () => void } = $props();

  /** Free memory, which is unknown without Sys.Audit. Nodes in maintenance come last. */
  const room = (row: NodeRow) => (cluster().maintenance.includes(row.node) ? -1 : (row.maxmem ?? 0) - (row.mem ?? 0));

  // What there was when the dialog was opened: nothing moves under the pointer.
  // svelte-ignore state_referenced_locally
  const [guests, nodes] = [guestsIn(resources.data), onlineIn(resources.data).sort((a, b) => room(b) - room(a))];
  const templates = guests.filter(
    guest =>
      guest.template && guest.type === 'qemu' && nodes.some(row => row.node === guest.node) && mayOn(`/vms/${guest.vmid}`, 'VM.Clone'),
  );
  const plan = new Plan(nodes, templates);

  let name = $state('');
  let nextId = $state(freeId(guests));
  let typedId = $state<string>();
  let expanded = $state(false);
  /** The VM exists, but a later step failed. */
  let created = $state(false);
  let doing = $state('');
  let poolField: PoolField;
  let details: HTMLElement;
  let shown = true;

  const vmid = $derived(typedId?.trim() ?? nextId);
  const templateConfig = live<Config>(() => (plan.template ? `${pathOf(plan.template)}/config` : ''), 60);

  $effect(() => void (plan.templateConfig = templateConfig.data));
  onDestroy(() => (shown = false));

  const numbered = call<string | number>('GET', '/cluster/nextid').then(
    next => (nextId = String(next)),
    () => {},
  );

  async function reveal(field: string) {
    expanded = true;
    await tick();
    details.querySelector<HTMLElement>(`[name="${field}"]`)?.focus();
  }

  async function perform(steps: Step[]) {
    for (const [index, step] of steps.entries()) {
      doing = step.label;
      try {
        await step.run();
      } catch (error) {
        if (!created) {
          throw error;
        }
        const undone = steps.slice(index).map(each => each.label);
        throw new Error(
          t('VM {id} was created, but these steps were not done: {steps}. {reason}', {
            id: vmid,
            steps: undone.join(', '),
            reason: (error as Error).message,
          }),
          { cause: error },
        );
      } finally {
        doing = '';
        lookAgain();
      }
      created = true;
    }
  }

  async function create() {
    const flaws = Object.entries({ name: nameFlaw(name)?.text, vmid: idFlaw(vmid, guests)?.text }).filter(([, text]) => text);
    if (flaws.length) {
      throw new ApiError(0, '', Object.fromEntries(flaws) as Record<string, string>);
    }
    const needsImage = plan.source === 'iso' || plan.source === 'cloud';
    const [pool] = await Promise.all([poolField.parameter(), numbered, needsImage && !plan.image ? plan.inventory.all : undefined]);
    await plan.inventory.loaded[plan.node?.node ?? ''];
    await perform(stepsOf(plan, { vmid, name, pool }));
  }

  async function run() {
    try {
      if (!created) {
        await create();
      }
    } catch (error) {
      expanded ||=
        error instanceof ApiError &&
        Object.keys(error.fields).some(field => ['cores', 'memory', 'cpu', 'disk', 'storage', 'net0', 'bridge', 'tag'].includes(field));
      await tick();
      throw error;
    }
    if (shown) {
      location.hash = `#/guest/${vmid}`;
    }
  }
</script>

{#snippet aside()}
  {#if doing}<span class="dim" role="status">{doing}…</span>{:else if !expanded}<button
      type="button"
      class="button is-quiet"
      onclick={() => reveal('node')}
    >
      {t('All options…')}
    </button>{/if}
{/snippet}

<Dialog
  title={t('Create VM')}
  action={created && !doing ? t('Open the VM') : plan.start ? t('Create and start') : t('Create')}
  wide
  lasting
  {run}
  {close}
  {aside}
>
  <div class="columns c-form" inert={created || doing !== ''}>
    <div class="stack">
      <div class="pair">
        <Field name="name" label={t('Name')} bind:value={name} check={nameFlaw} />
        <Field
          name="vmid"
          also={['newid']}
          label={t('ID')}
          hint={typedId === undefined ? t('next free ID') : undefined}
          type="number"
          check={value => idFlaw(value, guests)}
          bind:value={() => typedId ?? nextId, id => (typedId = id)}
        />
      </div>
      <PoolField bind:this={poolField} {vmid} preferred={plan.template?.pool} />
      <SourceFields {plan} {close} />
    </div>
    <div class="stack" bind:this={details}>
      {#if expanded}<AllOptions {plan} />{:else}<Defaults {plan} {reveal} />{/if}
      {#if plan.node && plan.offer && !plan.storage}{const { node } = $derived(plan.node)}<EnableContent
          {node}
          content="images"
          enabled={() => plan.inventory.updateContent(node)}
        />{/if}
      {#if !plan.template && plan.hardware.tpm && hasFormats(plan.storage)}<p class="dim">
          {t('With its TPM state on a file storage, the guest cannot have snapshots.')}
        </p>{/if}
      {#if plan.mayUseHa}
        <div>
          <Check
            name="ha"
            label={t('High availability')}
            hint={t('If its node fails, the VM restarts on another node.')}
            bind:checked={() => plan.ha, ha => (plan.chosen.ha = ha)}
          />
          {#if plan.ha}<HaRisks {plan} found={risksOf(plan)} />{/if}
        </div>
      {/if}
      {#if may('VM.PowerMgmt')}<Check name="start" label={t('Start after creation')} bind:checked={plan.start} />{/if}
    </div>
  </div>
</Dialog>

<style>
  .stack {
    gap: var(--s-4);
  }
</style>
