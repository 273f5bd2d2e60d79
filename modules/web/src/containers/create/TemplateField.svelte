<script lang="ts">
  // The container templates of all nodes, and the way to get another one.
  import { may, mayOn } from '../../api/session.svelte';
  import Field from '../../ui/Field.svelte';
  import Icon from '../../ui/Icon.svelte';
  import { list, t } from '../../ui/words';
  import { usable, withRoom } from '../../guests/storages';
  import Templates from '../../storage/Templates.svelte';
  import type { Plan } from './plan.svelte';
  import EnableContent from '../../storage/EnableContent.svelte';

  const { plan }: { plan: Plan } = $props();

  let downloading = $state(false);

  const { images, complete, failures } = $derived(plan.inventory);

  /** A file that several nodes have is offered once. */
  const options = $derived(
    [...new Set(images.map(image => image.volid))].map(volid => {
      const copies = images.filter(image => image.volid === volid);
      const where = copies[0].node ? `${copies[0].storage}, ${list(copies.map(image => image.node))}` : copies[0].storage;
      return { value: volid, label: `${volid.split('/').at(-1)} (${where})` };
    }),
  );
  const hint = $derived(
    options.length
      ? undefined
      : !complete
        ? t('loading')
        : failures.length
          ? undefined
          : t('No storage has a container template that you may use.'),
  );

  const node = $derived(plan.node?.node ?? '');
  const storages = $derived(
    usable(plan.offer?.storages, 'vztmpl')
      .filter(each => mayOn(`/storage/${each.storage}`, 'Datastore.AllocateTemplate'))
      .toSorted((a, b) => b.shared - a.shared),
  );
  const present = $derived(images.filter(image => !image.node || image.node === node).map(image => image.volid));

  async function downloaded(volid: string) {
    const fresh = plan.look();
    await fresh.all;
    plan.inventory = fresh;
    plan.chosen.template = volid;
  }
</script>

<div class="field">
  <Field
    name="ostemplate"
    label={t('Template')}
    {options}
    {hint}
    bind:value={() => plan.template?.volid ?? '', volid => (plan.chosen.template = volid)}
  />
  {#each failures as failure (failure)}<p class="hint">
      <Icon shape="warn" tone="warn" />
      {t('Could not read {what}', { what: failure })}
    </p>{/each}
  {#if plan.offer && !options.length && !storages.length}<EnableContent
      {node}
      content="vztmpl"
      enabled={() => (plan.inventory = plan.look()).all}
    />{/if}
  {#if may('Datastore.AllocateTemplate')}<p>
      <button type="button" class="link" onclick={() => (downloading = true)}>{t('Download a template…')}</button>
    </p>{/if}
</div>
{#if downloading && node}<Templates
    {node}
    storages={withRoom(storages)}
    {present}
    arrived={downloaded}
    close={() => (downloading = false)}
  />{/if}
