<script lang="ts">
  // A dialog with a title, fields and an action button.
  import { onMount, type Snippet } from 'svelte';
  import { reporter, TaskFailure } from '../frame/messages.svelte';
  import Obstacle from '../frame/Obstacle.svelte';
  import { Form, Overridable, provideForm } from './form.svelte';
  import Icon from './Icon.svelte';
  import { t } from './words';
  import { choicesLoaded } from './choices.svelte';
  import { observeWrites } from '../api/session.svelte';
  import { lastLine } from '../tasks/lastLine.svelte';

  interface Properties {
    title: string;
    /** The label of the main button; without one the dialog only informs. */
    action?: string;
    danger?: boolean;
    wide?: boolean;
    /** The action continues when the dialog is closed. */
    lasting?: boolean;
    /** The content shows the progress of the action's tasks. */
    ownProgress?: boolean;
    /** The action changes nothing in the cluster, so it needs neither a connection nor quorum. */
    local?: boolean;
    /**
     * The button's action. The dialog stays open if it fails, showing the error, or if it returns
     * false to ask for more input.
     */
    run?: () => Promise<unknown>;
    close: () => void;
    children: Snippet;
    /** Left of the buttons. */
    aside?: Snippet;
  }

  const { title, action, danger, wide, lasting, ownProgress, local, run, close, children, aside }: Properties = $props();

  const id = $props.id();
  const form = new Form();
  provideForm(form);

  let element: HTMLDialogElement;
  let busy = $state(false);
  /** The latest task that the action has started. */
  let task = $state('');
  /** Repeats the refused action by force; reset by the next attempt and by any input. */
  let override = $state.raw<Overridable['override']>();
  const progress = lastLine(() => (busy && !ownProgress ? task : ''));

  onMount(() => {
    element.showModal();
    element.querySelector<HTMLElement>('.body :is(input, select, textarea):enabled, .is-main:not(.is-danger)')?.focus();
  });

  /** Whether the dialog is still mounted: its action may outlast the page. */
  const isOpen = () => Boolean(element as HTMLDialogElement | null);

  function submit(event: SubmitEvent) {
    event.preventDefault();
    // A dialog above another one must not submit that too.
    event.stopPropagation();
    return perform(run);
  }

  async function perform(work: Properties['run']) {
    if (busy || !work) {
      return;
    }
    busy = true;
    override = undefined;
    form.clear();
    const [report, failed] = [reporter(), t('{task} failed', { task: title })];
    const unobserve = observeWrites(() => outcome => {
      task = typeof outcome === 'string' && outcome.startsWith('UPID:') ? outcome : task;
    });
    try {
      await choicesLoaded();
      if (isOpen() && element.open && (await work()) !== false && isOpen()) {
        element.close();
      }
    } catch (error) {
      if (!isOpen()) {
        report({ title: failed, href: error instanceof TaskFailure ? error.href : undefined, text: (error as Error).message });
        return;
      }
      override = error instanceof Overridable ? error.override : undefined;
      form.show(error as Error);
      requestAnimationFrame(() => isOpen() && element.querySelector<HTMLElement>('[aria-invalid="true"]')?.focus());
    } finally {
      unobserve();
      task = '';
    }
    busy = false;
  }
</script>

<dialog class={['dialog', { 'is-wide': wide }]} bind:this={element} aria-labelledby={id} onclose={close}>
  <form onsubmit={submit} oninput={() => (override = undefined)} novalidate>
    <header>
      <h2 {id}>{title}</h2>
      <button class="button is-bare" type="button" aria-label={t('Close')} onclick={() => element.close()}><Icon shape="close" /></button>
    </header>
    <div class="body">{@render children()}</div>
    {#if progress.text}<p class="last-line dim cut" title={progress.text}>{progress.text}</p>{/if}
    {#if action && !local}<Obstacle />{/if}
    <div class="refused" role="alert">
      {#if form.trouble}<p><Icon shape="warn" tone="bad" /> {form.trouble}</p>{/if}
      {#if override}<p class="override">
          <button class="button is-danger" type="button" onclick={() => perform(override)}>{t('Force the change')}</button>
        </p>{/if}
    </div>
    <footer>
      {@render aside?.()}
      <span class="room"></span>
      <button class="button" type="button" onclick={() => element.close()}>
        {action && !(busy && lasting) ? t('Cancel') : t('Close')}
      </button>
      {#if action}<button class={['button is-main', { 'is-danger': danger }]} aria-busy={busy}>
          {#if busy}<Icon shape="busy" />{/if}{action}
        </button>{/if}
    </footer>
  </form>
</dialog>

<style>
  .refused .override {
    padding-block-start: 0;
    border: 0;
  }
  .last-line {
    flex: none;
    contain: inline-size;
    padding: var(--s-2) var(--s-5);
  }
</style>
