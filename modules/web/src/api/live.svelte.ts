// Answers that renew themselves while a page shows them. One slow answer holds up no other.
import { untrack } from 'svelte';
import { kept } from './kept';
import { call, current } from './session.svelte';

/** More answers than this are not kept for pages that are no longer shown. */
const KEPT = 100;

/** A page that is opened again within this time is content with the last answer. */
const FRESH_MS = 1000;

export interface Answer<T> {
  /** The last one there was; undefined = none yet. */
  readonly data: T | undefined;
  /** Why there is no newer one. */
  readonly error: Error | undefined;
  /** When the data was asked for, in ms since 1970. */
  readonly at: number;
}

class Source implements Answer<unknown> {
  data = $state.raw<unknown>();
  error = $state.raw<Error>();
  at = $state(0);
  /** How many places show it. */
  shown = 0;
  private everyMs = 0;
  private timer = 0;
  private busy = false;
  private again = false;

  constructor(readonly path: string) {}

  get idle() {
    return !this.shown && !this.busy;
  }

  /** One more place shows it. An answer that is on its way, or just came, is enough for that too. @returns ends it */
  show(everyMs: number) {
    this.everyMs = everyMs;
    this.shown++;
    if (!this.busy) {
      if (Date.now() - this.at > FRESH_MS) {
        this.ask();
      } else {
        this.plan();
      }
    }
    return () => {
      this.shown--;
      if (!this.shown) {
        this.stop();
      }
    };
  }

  async ask() {
    this.stop();
    if (this.busy) {
      this.again = true;
      return;
    }
    this.again = false;
    if (!document.hidden || this.at === 0) {
      this.busy = true;
      const at = Date.now();
      const asker = current();
      try {
        const data = await call('GET', this.path);
        if (asker?.user === current()?.user) {
          this.data = kept(this.data, data);
          this.error = undefined;
          this.at = at;
        }
      } catch (error) {
        this.error = error as Error;
      }
      this.busy = false;
    }
    if (this.shown) {
      this.plan();
    }
  }

  private plan() {
    this.stop();
    this.timer = window.setTimeout(() => this.ask(), this.again ? 0 : this.everyMs);
  }

  stop() {
    clearTimeout(this.timer);
  }
}

const sources = new Map<string, Source>();

function source(path: string): Source {
  const known = sources.get(path);
  if (known) {
    return known;
  }
  if (sources.size >= KEPT) {
    sources.forEach((old, its) => old.idle && sources.delete(its));
  }
  const fresh = new Source(path);
  sources.set(path, fresh);
  return fresh;
}

/**
 * The answer to a GET, renewed every so many seconds while the component that called this is shown.
 * @param path below /api2/json; empty = ask nothing
 */
export function live<T>(path: () => string, everySeconds: number): Answer<T> {
  const shown = $derived(source(path()));
  $effect(() => {
    const its = shown;
    return its.path ? untrack(() => its.show(everySeconds * 1000)) : undefined;
  });
  return {
    get data() {
      return shown.data as T | undefined;
    },
    get error() {
      return shown.error;
    },
    get at() {
      return shown.at;
    },
  };
}

/** The answers to several GETs, in their order; each is renewed by itself. */
export function liveEach<T>(paths: () => string[], everySeconds: number): { readonly answers: Answer<T>[] } {
  // As one text, which stays the same when the list is made anew.
  const all = $derived(paths().join('\n'));
  const shown = $derived(all.split('\n').filter(Boolean).map(source));
  $effect(() => {
    const its = shown;
    const ends = untrack(() => its.map(each => each.show(everySeconds * 1000)));
    return () => ends.forEach(end => end());
  });
  return {
    get answers() {
      return shown as unknown as Answer<T>[];
    },
  };
}

/** Asks anew at once for what is shown and may have changed. */
export function lookAgain(paths = /resources|tasks|why|config|snapshot/) {
  sources.forEach(each => each.shown && paths.test(each.path) && each.ask());
}

/** Nobody sees what another user was told. */
export function forgetAll() {
  sources.forEach(each => each.stop());
  sources.clear();
}

document.addEventListener('visibilitychange', () => {
  if (!document.hidden) {
    sources.forEach(each => each.shown && each.ask());
  }
});
