// Responses that are polled while a page shows them. A slow response does not delay others.
import { untrack } from 'svelte';
import { kept } from './kept';
import { call, current } from './session.svelte';

/** The maximum number of cached responses for pages that are no longer shown. */
const KEPT = 100;

/** A page that is reopened within this time uses the cached response. */
const FRESH_MS = 1000;

/** A refresh that takes longer makes its data stale: with a poll every 3 s, the data is then 10 s old. */
export const OVERDUE_MS = 7000;

const RECHECK_MS = 30;

/** An abort closes the connection, so a request may outlast its page by this time. */
const ABANDON_MS = 500;

export interface Answer<T> {
  /** The latest response; undefined = none yet. */
  readonly data: T | undefined;
  /** Why the last refresh failed. */
  readonly error: Error | undefined;
  /** When the data was requested, in ms since 1970. */
  readonly at: number;
  /** Whether the refresh of the data failed or is overdue. */
  readonly stale?: boolean;
  /** Whether the data is from before a pause in polling, and the node still has time to answer. */
  readonly refreshing?: boolean;
  /** When the pending request was sent, in ms since 1970; 0 = none is pending. */
  readonly waitingSince?: number;
  /** Refreshes the data now. */
  readonly retry?: () => void;
}

/** The sources whose pending request is overdue. */
let overdue = $state.raw<Source[]>([]);

/** The sources that are {@link Answer.refreshing}. */
let resumed = $state.raw<Source[]>([]);

/** The beginnings of the paths that are not refreshed at present. */
const held: string[] = [];

const isHeld = (path: string) => held.some(prefix => path.startsWith(prefix));

/** Keeps the last responses of an object that is about to leave its path. @returns a function that resumes refreshing */
export function hold(prefix: string): () => void {
  held.push(prefix);
  sources.forEach(each => isHeld(each.path) && untrack(() => each.at) && each.abandon());
  return () => void held.splice(held.indexOf(prefix), 1);
}

class Source implements Answer<unknown> {
  data = $state.raw<unknown>();
  error = $state.raw<Error>();
  at = $state(0);
  waitingSince = $state(0);
  /** Each subscriber's interval in ms; the shortest applies. */
  private readonly intervals: number[] = [];
  private timer = 0;
  private busy = false;
  private again = false;
  /** Aborts the latest request. */
  private request?: AbortController;

  constructor(readonly path: string) {}

  readonly retry = () => void this.ask();

  get shown() {
    return this.intervals.length > 0;
  }

  get stale(): boolean {
    return this.error !== undefined || overdue.includes(this);
  }

  get refreshing(): boolean {
    return resumed.includes(this);
  }

  get idle() {
    return !this.shown && !this.busy;
  }

  /**
   * Adds a subscriber, which shares a pending or recent response. @returns a function that
   * unsubscribes
   */
  show(everyMs: number) {
    const paused = !this.shown || Date.now() - this.at > everyMs + OVERDUE_MS;
    this.intervals.push(everyMs);
    if (!this.busy) {
      if (Date.now() - this.at > FRESH_MS) {
        void (paused ? this.resume() : this.ask());
      } else {
        this.plan();
      }
    }
    return () => {
      this.intervals.splice(this.intervals.indexOf(everyMs), 1);
      if (!this.shown) {
        this.stop();
        setTimeout(() => this.shown || this.abandon(), ABANDON_MS);
      }
    };
  }

  abandon() {
    this.request?.abort();
  }

  /** Refreshes data that was not polled while its page was closed or hidden. */
  async resume() {
    if (this.busy || !this.at || this.error) {
      return this.ask();
    }
    const end = () => (resumed = resumed.filter(each => each !== this));
    const patience = setTimeout(end, OVERDUE_MS);
    resumed = [...resumed, this];
    await this.ask();
    clearTimeout(patience);
    end();
  }

  async ask() {
    this.stop();
    if (this.busy) {
      this.again = true;
      return;
    }
    this.again = false;
    if ((!document.hidden && !isHeld(this.path)) || this.at === 0) {
      this.busy = true;
      const at = Date.now();
      const asker = current();
      const { signal } = (this.request = new AbortController());
      this.waitingSince = at;
      const patience = setTimeout(() => (overdue = [...overdue, this]), this.patienceMs());
      try {
        const data = await call('GET', this.path, {}, signal);
        if (asker?.user === current()?.user) {
          this.data = kept(this.data, data);
          this.error = undefined;
          this.at = at;
        }
      } catch (error) {
        if (signal.aborted) {
          this.again = true;
        } else {
          this.error = error as Error;
        }
      }
      clearTimeout(patience);
      if (overdue.includes(this)) {
        overdue = overdue.filter(each => each !== this);
      }
      this.waitingSince = 0;
      this.busy = false;
    }
    if (this.shown) {
      this.plan();
    }
  }

  /** Ends with a response to a request that began after this call. */
  async askAnew() {
    const asked = Date.now();
    await this.ask();
    while (this.shown && this.at < asked && !this.error && Date.now() - asked < OVERDUE_MS) {
      await new Promise(done => setTimeout(done, RECHECK_MS));
    }
  }

  /** Data that is old already, from an earlier visit of its page, becomes stale sooner. */
  private patienceMs() {
    const left = this.at + Math.min(...this.intervals) + OVERDUE_MS - Date.now();
    return this.at ? Math.max(FRESH_MS, Math.min(OVERDUE_MS, left)) : OVERDUE_MS;
  }

  private plan() {
    this.stop();
    this.timer = window.setTimeout(() => this.ask(), this.again ? 0 : Math.min(...this.intervals));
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
 * The response to a GET, polled while the calling component is shown. @param path below /api2/json;
 * empty = no request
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
    get stale() {
      return shown.stale;
    },
    get refreshing() {
      return shown.refreshing;
    },
    get waitingSince() {
      return shown.waitingSince;
    },
    retry: () => shown.retry(),
  };
}

/** The responses to several GETs, in order; each is polled independently. */
export function liveEach<T>(paths: () => string[], everySeconds: number): { readonly answers: Answer<T>[] } {
  // One string, which stays equal when the list is rebuilt.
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

/** The shown data whose refresh is overdue. */
export const overdueData = (): (Answer<unknown> & { path: string })[] => overdue.filter(each => each.shown && each.data !== undefined);

export const refreshingData = (): Answer<unknown>[] => resumed.filter(each => each.shown);

/** Immediately refreshes the shown data that may have changed. */
export function lookAgain(paths = /resources|tasks|why|config|snapshot/) {
  sources.forEach(each => each.shown && paths.test(each.path) && each.ask());
}

/** As {@link lookAgain}, for a dialog that must not close onto the old values. */
export const lookAnew = (paths: RegExp) =>
  Promise.all([...sources.values()].filter(each => each.shown && paths.test(each.path)).map(each => each.askAnew()));

/** Keeps one user from seeing another user's data. */
export function forgetAll() {
  sources.forEach(each => each.stop());
  sources.clear();
}

document.addEventListener('visibilitychange', () => {
  if (!document.hidden) {
    sources.forEach(each => each.shown && each.resume());
  }
});
