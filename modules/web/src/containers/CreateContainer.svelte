<script lang="ts">
  // Creates a container from a template, with working defaults.
  import { onDestroy } from 'svelte';
  import type { ContainerRow } from '../api/answers';
  import { lookAgain, type Answer } from '../api/live.svelte';
  import { ApiError } from '../api/request';
  import { call, isRoot, may } from '../api/session.svelte';
  import { cluster } from '../frame/clusterState.svelte';
  import { ended } from '../guests/operations';
  import HaRisks from '../guests/create/HaRisks.svelte';
  import { guestsIn, onlineIn, type NodeRow, type Resource } from '../guests/guests';
  import { freeId, idFlaw, nameFlaw } from '../guests/names';
  import PoolField from '../guests/PoolField.svelte';
  import Check from '../ui/Check.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import { t } from '../ui/words';
  import { creation } from './create/parameters';
  import { Plan } from './create/plan.svelte';
  import ResourceFields from './create/ResourceFields.svelte';
  import { risksOf } from './create/risks';
  import TemplateField from './create/TemplateField.svelte';
  import { nestingHint } from './options';

  const { resources, close }: { resources: Answer<Resource[]>; close: () => void } = $props();

  /** Free memory, which is unknown without Sys.Audit. Nodes in maintenance come last. */
  const room = (row: NodeRow) => (cluster().maintenance.includes(row.node) ? -1 : (row.maxmem ?? 0) - (row.mem ?? 0));

  // What there was when the dialog was opened: nothing moves under the pointer.
  // svelte-ignore state_referenced_locally
  const [guests, nodes] = [guestsIn(resources.data), onlineIn(resources.data).sort((a, b) => room(b) - room(a))];
  const plan = new Plan(nodes);
  const form = $derived(plan.form);

  let nextId = $state(freeId(guests));
  let typedId = $state<string>();
  /** The container exists, but its task failed afterwards, such as at the start. */
  let created = $state(false);
  let poolField: PoolField;
  let shown = true;

  const vmid = $derived(typedId?.trim() ?? nextId);

  onDestroy(() => (shown = false));

  const numbered = call<string | number>('GET', '/cluster/nextid').then(
    next => (nextId = String(next)),
    () => {},
  );

  async function create() {
    const [pool] = await Promise.all([poolField.parameter(), numbered, plan.template ? undefined : plan.inventory.all]);
    const node = plan.node?.node ?? '';
    await plan.inventory.loaded[node];
    const flaw = idFlaw(vmid, guests);
    if (flaw) {
      throw new ApiError(0, flaw.text, { vmid: flaw.text });
    }
    const task = await call<string>('POST', `/nodes/${node}/lxc`, { vmid, ...creation(plan), ...pool });
    lookAgain();
    try {
      await ended(task);
    } catch (error) {
      const existing = await call<ContainerRow[]>('GET', `/nodes/${node}/lxc`).catch(() => []);
      created = existing.some(each => String(each.vmid) === vmid);
      throw created
        ? new Error(t('Container {id} exists, but its task failed: {reason}', { id: vmid, reason: (error as Error).message }), {
            cause: error,
          })
        : error;
    }
  }

  async function run() {
    if (!created) {
      await create();
    }
    if (shown) {
      location.hash = `#/guest/${vmid}`;
    }
  }
</script>

{#snippet aside()}{#if may('VM.PowerMgmt') && !created}<Check
      name="start"
      label={t('Start after creation')}
      bind:checked={form.start}
    />{/if}{/snippet}

<Dialog
  title={t('Create CT')}
  action={created ? t('Open the container') : form.start ? t('Create and start') : t('Create')}
  wide
  lasting
  {run}
  {close}
  {aside}
>
  <div class="columns c-2" inert={created}>
    <div class="stack">
      <div class="pair">
        {#if may('VM.Config.Network')}<Field name="hostname" label={t('Hostname')} bind:value={form.hostname} check={nameFlaw} />{/if}
        <Field
          name="vmid"
          label={t('ID')}
          hint={typedId === undefined ? t('next free ID') : undefined}
          type="number"
          check={value => idFlaw(value, guests)}
          bind:value={() => typedId ?? nextId, id => (typedId = id)}
        />
      </div>
      <PoolField bind:this={poolField} {vmid} />
      <TemplateField {plan} />
      <div class="pair even">
        <Field name="password" label={t('Root password')} type="password" bind:value={form.password} />
        <Field name="repeated" label={t('Confirm password')} type="password" bind:value={form.repeated} />
      </div>
      <Field
        name="ssh-public-keys"
        label={t('SSH public keys')}
        type="area"
        mono
        placeholder="ssh-ed25519 AAAA…"
        bind:value={form.keys}
        hint={form.password || form.keys ? undefined : t('Without a password or a key, root cannot log in.')}
      />
      {#if isRoot()}<Check
          name="unprivileged"
          label={t('Unprivileged container')}
          bind:checked={form.unprivileged}
          hint={form.unprivileged
            ? t('Its root user has no rights on the host. Cannot be changed later.')
            : t('Its root user is the host’s root, and can escape. Run only trusted software in it.')}
        />{/if}
      {#if may('VM.Config.Options')}<Check name="features" label={t('Nesting')} bind:checked={form.nesting} hint={nestingHint()} />{/if}
    </div>
    <div class="stack">
      <ResourceFields {plan} />
      {#if plan.mayUseHa}
        <div>
          <Check
            name="ha-managed"
            label={t('High availability')}
            hint={t('If its node fails, the container restarts on another node.')}
            bind:checked={() => plan.ha, ha => (plan.chosen.ha = ha)}
          />
          {#if plan.ha}<HaRisks {plan} found={risksOf(plan)} />{/if}
        </div>
      {/if}
      {#if !plan.ha && may('VM.Config.Options')}<Check name="onboot" label={t('Start at boot')} bind:checked={form.onboot} />{/if}
    </div>
  </div>
</Dialog>

<style>
  .stack {
    gap: var(--s-4);
  }
  .stack :global(textarea) {
    block-size: 4lh;
  }
</style>
