<script lang="ts">
  // Gets a container template: downloads one from the mirrors, or builds one from Debian's packages.
  import type { OfferedTemplate } from '../api/answers';
  import { live, lookAgain } from '../api/live.svelte';
  import { call, isRoot, mayOn } from '../api/session.svelte';
  import { ended, taskWaiter } from '../guests/operations';
  import Awaited from '../ui/Awaited.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Field, { type Option } from '../ui/Field.svelte';
  import Icon from '../ui/Icon.svelte';
  import { capital, t } from '../ui/words';
  import { needed } from '../ui/choices.svelte';
  import AddMirror from './AddMirror.svelte';

  interface Properties {
    node: string;
    /** The first is preselected. */
    storages: Option[];
    /** The volume IDs of the templates that the node has. */
    present: string[];
    /** With it, the dialog waits for the template; without it, the task's page opens. */
    arrived?: (volid: string) => Promise<void>;
    close: () => void;
  }

  const { node, storages, present, arrived, close }: Properties = $props();

  const DEBIAN = {
    template: 'debian-13.tar.zst',
    section: 'system',
    headline: t('Debian 13, built on this node from Debian’s signed packages. This takes a few minutes.'),
  };

  const offered = needed(live<OfferedTemplate[]>(() => `/nodes/${node}/aplinfo`, 300));

  const mirrors = live<unknown[]>(() => (mayOn('/', 'Sys.Audit') ? '/cluster/template-mirrors' : ''), 60);
  const wait = taskWaiter();

  let chosenStorage = $state('');
  let adding = $state(false);
  let wanted = $state('');
  let chosen = $state('');
  let updating = $state(false);
  let trouble = $state('');

  const storage = $derived(chosenStorage || (storages.at(0)?.value ?? ''));
  const volid = (name: string) => `${storage}:vztmpl/${name}`;
  /** Plain systems come before appliances. */
  const listed = $derived(
    (offered.data ?? []).toSorted(
      (a, b) => Number(b.section === 'system') - Number(a.section === 'system') || a.template.localeCompare(b.template),
    ),
  );
  const buildable = $derived(mayOn(`/nodes/${node}`, 'Sys.Modify') && !listed.some(each => each.template === DEBIAN.template));
  const found = $derived(
    [...listed, ...(buildable ? [DEBIAN] : [])].filter(each =>
      [each.template, each.section, each.headline].join(' ').toLowerCase().includes(wanted.trim().toLowerCase()),
    ),
  );
  const absent = $derived(found.filter(each => !present.includes(volid(each.template))));
  const selected = $derived(absent.find(each => each.template === chosen) ?? (offered.data ? absent.at(0) : undefined));

  async function update() {
    updating = true;
    trouble = '';
    await call<string>('POST', `/nodes/${node}/aplinfo/update`)
      .then(ended)
      .catch((error: Error) => (trouble = capital(error.message)));
    updating = false;
    lookAgain(/aplinfo|template-mirrors/);
  }

  async function run() {
    if (!storage) {
      throw new Error(t('Select a storage.'));
    }
    if (!selected) {
      throw new Error(t('Select a template first.'));
    }
    const made = volid(selected.template);
    const upid = await (selected === DEBIAN
      ? call<string>('POST', `/nodes/${node}/aplinfo/build`, { storage })
      : call<string>('POST', `/nodes/${node}/aplinfo`, { storage, template: selected.template }));
    if (!arrived) {
      lookAgain(/tasks/);
      location.hash = `#/task/${upid}`;
      return;
    }
    const deliver = arrived;
    await wait(upid);
    await deliver(made);
  }
</script>

{#snippet aside()}
  {#if isRoot()}<button type="button" class="button is-quiet" onclick={() => (adding = true)}>{t('Add a mirror…')}</button>{/if}
  {#if mirrors.data?.length !== 0 && mayOn(`/nodes/${node}`, 'Sys.Modify')}<button
      type="button"
      class="button is-quiet"
      disabled={updating}
      onclick={update}
    >
      {#if updating}<Icon shape="busy" />{/if}{t('Update the list')}
    </button>{/if}
{/snippet}

<Dialog title={t('Get a container template')} action={selected === DEBIAN ? t('Build') : t('Download')} wide lasting {run} {close} {aside}>
  <Field
    name="storage"
    label={t('Target storage')}
    options={storages}
    warning={storage ? '' : t('{node} has no active storage for container templates that you may use.', { node })}
    bind:value={() => storage, value => (chosenStorage = value)}
  />
  {#if listed.length}<Field name="filter" label={t('Filter')} bind:value={wanted} />{/if}
  {#if trouble}<p class="failure" role="status"><Icon shape="warn" tone="warn" /><span>{trouble}</span></p>{/if}
  <Awaited of={offered} />
  {#if found.length}
    <div class="templates" role="radiogroup" aria-label={t('CT templates')}>
      {#each found as each, index (index)}
        {const there = $derived(present.includes(volid(each.template)))}
        <label class="check">
          <input
            type="radio"
            name="template"
            value={each.template}
            disabled={there}
            checked={each === selected}
            onchange={() => (chosen = each.template)}
          />
          <span>
            {each.template}<br /><span class="dim">{there ? t('already on this storage') : (each.headline ?? each.section)}</span>
          </span>
        </label>
      {/each}
    </div>
  {:else if listed.length}
    <p class="dim">{t('Nothing matches the filter.')}</p>
  {/if}
  {#if offered.data?.length === 0}
    <p class="dim">
      {#if mirrors.data?.length}{t('This node has not fetched the mirrors’ lists yet.')}
      {:else if mirrors.data}{t('No template mirror is configured. root@pam can add one for more templates.')}
      {:else}{t(
          'No mirror offers templates. Only root@pam can add a mirror. You can also upload a template, or download it from a URL, on a storage’s page.',
        )}{/if}
    </p>
  {/if}
</Dialog>
{#if adding}<AddMirror added={update} close={() => (adding = false)} />{/if}

<style>
  .templates {
    display: grid;
    gap: var(--s-2);
    max-block-size: 45dvh;
    padding: 2px;
    overflow: auto;
    overflow-wrap: anywhere;
  }
</style>
