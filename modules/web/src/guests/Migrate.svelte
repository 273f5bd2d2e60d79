<script lang="ts">
  // Migrates guests: obstacles, estimated duration and progress.
  import { onDestroy } from 'svelte';
  import type { MigrationEstimate } from '../api/answers';
  import { say } from '../ui/messages';
  import { live } from '../api/live.svelte';
  import { call } from '../api/session.svelte';
  import Running from '../tasks/Running.svelte';
  import { parse } from '../tasks/tasks';
  import Confirm from '../ui/Confirm.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Icon from '../ui/Icon.svelte';
  import { duration, size } from '../ui/units';
  import { list, n, t } from '../ui/words';
  import { eachOf, failureOf } from './bulk';
  import { isUnknown, label, onlineIn, pathOf, type Guest, type Resource } from './guests';
  import { move } from './migration';
  import { mayUse } from './operations';
  import { doubts, way, type Conditions, type Way } from './ways';

  const { guests, close }: { guests: Guest[]; close: () => void } = $props();

  type Stage = { task: string } | 'done' | Error;

  // What moves is what was chosen, wherever it is meanwhile.
  // svelte-ignore state_referenced_locally
  const moving = guests.filter(guest => !isUnknown(guest) && mayUse(guest, 'VM.Migrate'));
  // svelte-ignore state_referenced_locally
  const skipped = guests.filter(guest => !moving.includes(guest));
  const restarts = (guest: Guest) => guest.type === 'lxc' && guest.status === 'running';
  const resources = live<Resource[]>(() => '/cluster/resources', 3);
  const nodes = $derived(onlineIn(resources.data));
  let conditions = $state.raw(new Map<string, Conditions | Error>());
  let predictions = $state.raw(new Map<string, MigrationEstimate>());
  let stages = $state.raw(new Map<string, Stage>());
  let wish = $state('');
  /** The button was pressed before a target could be shown. */
  let early = $state(false);
  let left = false;
  onDestroy(() => (left = true));

  eachOf(moving, async guest => {
    const path = pathOf(guest);
    const answer = await call<Conditions>('GET', `${path}/migrate`).catch((error: Error) => error);
    conditions = new Map(conditions).set(guest.id, answer);
    const predicted =
      guest.type === 'qemu' &&
      guest.status === 'running' &&
      !left &&
      (await call<MigrationEstimate>('GET', `${path}/quorate/migration-forecast`).catch(() => undefined));
    if (predicted) {
      predictions = new Map(predictions).set(guest.id, predicted);
    }
  });

  const NOTHING: Way = { eject: [], copy: [], obstacles: [] };

  function wayTo(target: string, guest: Guest): Way {
    const its = conditions.get(guest.id);
    return its instanceof Error ? { ...NOTHING, obstacles: [its.message] } : its ? way(its, target, guest) : NOTHING;
  }

  const places = $derived(
    nodes
      .map(node => {
        const going = moving.filter(guest => guest.node !== node.node);
        const able = going.filter(guest => wayTo(node.node, guest).obstacles.length === 0);
        return { node: node.node, free: (node.maxmem ?? NaN) - (node.mem ?? NaN), going, able };
      })
      .filter(place => place.going.length),
  );
  /** The node that can take the most guests, then the one with the most free memory. */
  const best = $derived([...places].sort((a, b) => b.able.length - a.able.length || b.free - a.free)[0]);
  const asked = $derived(conditions.size === moving.length);
  const place = $derived(places.find(each => each.node === wish) ?? (asked ? best : undefined));
  const begun = $derived(stages.size > 0);

  const note = (guest: Guest, stage: Stage) => (stages = new Map(stages).set(guest.id, stage));

  async function one(guest: Guest, target: string, failures: [Guest, Error][]) {
    try {
      await move(guest, target, wayTo(target, guest), task => note(guest, { task }));
      note(guest, 'done');
    } catch (error) {
      note(guest, error as Error);
      failures.push([guest, error as Error]);
    }
  }

  async function run() {
    if (!asked) {
      early = true;
      return false;
    }
    if (!place) {
      throw new Error(nodes.length > 1 ? t('Select a node.') : t('There is no other node to migrate to'));
    }
    const { node, able } = place;
    if (!able.length) {
      throw new Error(t('No guest can be migrated to {node}: see the reason next to each guest.', { node }));
    }
    wish = node;
    const failures: [Guest, Error][] = [];
    await eachOf(
      able.filter(guest => stages.get(guest.id) !== 'done'),
      guest => one(guest, node, failures),
    );
    if (failures.length) {
      throw failureOf(failures, !left);
    }
    // Several guests keep their results in view.
    return moving.length === 1;
  }

  const finished = $derived(begun && place?.able.every(guest => stages.get(guest.id) === 'done'));
  const action = $derived(finished ? '' : t('Migrate'));
  const title = $derived(
    moving.length === 1 ? t('Migrate {guest}', { guest: label(moving[0]) }) : n(moving.length, 'Migrate {n} guest', 'Migrate {n} guests'),
  );
</script>

{#snippet body()}
  {#if !begun}
    <fieldset class="cards">
      <legend class="unseen">{t('Target')}</legend>
      {#each places as { node, free, going, able } (node)}
        <label class={['card', { dim: asked && !able.length }]}>
          <span class="check">
            <input
              type="radio"
              name="target"
              value={node}
              checked={place?.node === node}
              onchange={() => (wish = node)}
              disabled={!asked || !able.length}
            /><b>{t('to {node}', { node })}</b>
          </span>
          <span class="dim">
            {Number.isNaN(free)
              ? t('free memory unknown')
              : t('{size} of memory free', { size: size(free) })}{#if asked && able.length < going.length}; {moving.length === 1
                ? wayTo(node, moving[0]).obstacles.join('; ')
                : n(going.length - able.length, '{n} cannot be migrated to this node', '{n} cannot be migrated to this node')}{/if}
          </span>
        </label>
      {:else}
        <p class="empty">{t('There is no other node to migrate to')}</p>
      {/each}
    </fieldset>
    {#if !asked}<p class="dim" role="status"><Icon shape="busy" tone="busy" /> {t('Checking the target nodes…')}</p>{/if}
    {#if early}<p role="status">{t('Nothing was migrated yet. Press Migrate again once a target is selected.')}</p>{/if}
  {/if}
  <ul class="lines moves" aria-label={t('Guests')}>
    {#each moving as guest (guest.id)}
      {const stage = $derived(stages.get(guest.id))}
      {const its = $derived(place && wayTo(place.node, guest))}
      {const predicted = $derived(predictions.get(guest.id))}
      <li>
        {#if stage && stage !== 'done' && 'task' in stage}
          {#key stage.task}<Running task={parse(stage.task)} name={guest.name} />{/key}
        {:else}
          <div>
            {#if stage === 'done'}<Icon shape="ok" tone="ok" word={t('done')} />{:else if stage}<Icon
                shape="warn"
                tone="bad"
                word={t('failed')}
              />{/if}
            <b>{guest.name}</b> <span class="dim num">{guest.vmid}</span>
          </div>
          {#if stage instanceof Error}
            <p class="bad">{stage.message}</p>
          {:else if stage === 'done'}
            <p class="dim">{t('migrated to {node}', { node: place?.node ?? '' })}</p>
          {:else if place?.node === guest.node}
            <p class="dim">{t('already on this node')}</p>
          {:else if begun}
            <p class="dim">{t('waiting')}</p>
          {:else}
            {#if its?.obstacles.length}<p class="warn"><Icon shape="warn" /> {its.obstacles.join('; ')}</p>{/if}
            {#each place ? doubts(conditions.get(guest.id), place.node) : [] as doubt (doubt)}<p class="warn">
                <Icon shape="warn" />
                {doubt}
              </p>{/each}
            {#if its?.eject.length}<p>
                <Icon shape="dot" tone="off" />
                {t('The CD in {drive} is ejected first: it is only available on {node}.', { drive: list(its.eject), node: guest.node })}
              </p>{/if}
            {#if its?.copy.length}<p>
                <Icon shape="dot" tone="off" />
                {t('{drive} is also copied: it is on local storage of {node}.', { drive: list(its.copy), node: guest.node })}
              </p>{/if}
            {#if restarts(guest)}
              <p class="dim">{t('Restart migration: the container is down while its local volumes, if any, are copied.')}</p>
            {:else if guest.status !== 'running'}
              <p class="dim">
                {guest.type === 'lxc'
                  ? t('Offline migration: local volumes, if any, are copied.')
                  : t('Offline migration: this takes only a moment.')}
              </p>
            {:else if predicted}
              <p class="dim">
                {t('Live migration transfers {size} of memory:', { size: size(predicted.memory) })}
                {#each predicted.times as time, index (time.speed)}{const speed = $derived(say(time, 'speed'))}{index
                    ? ', '
                    : ' '}{time.seconds === undefined
                    ? t('does not converge at {speed}', { speed })
                    : t('about {time} at {speed}', { time: duration(Math.max(1, time.seconds)), speed })}{/each}.
              </p>
            {:else}
              <p class="dim">{t('Live migration transfers {size} of memory.', { size: size(guest.mem) })}</p>
            {/if}
          {/if}
        {/if}
      </li>
    {/each}
    {#each skipped as guest (guest.id)}<li class="dim">
        {label(guest)} ({t('skipped: {why}', { why: isUnknown(guest) ? t('its status is unknown') : t('no permission') })})
      </li>{/each}
  </ul>
  {#if begun && !finished}<p class="dim">{t('The migration continues if you close this window.')}</p>{/if}
{/snippet}

{#if moving.some(restarts)}
  <Confirm
    {title}
    text={t('A running container is shut down, and started again on the target node. Its services are unavailable meanwhile.')}
    {action}
    wide
    lasting
    {run}
    {close}
  >
    {@render body()}
  </Confirm>
{:else}
  <Dialog {title} {action} wide lasting ownProgress {run} {close}>{@render body()}</Dialog>
{/if}
