// The login session. Only the ticket is stored outside memory.
import { untrack } from 'svelte';
import type { LoginAnswer } from './answers';
import { kept } from './kept';
import { holds, holdsAnywhere, UNRESTRICTED, type Permissions } from './permissions';
import { ApiError, nodesTime, request, requestWhole, type Verb } from './request';
import { COOKIE, ticketIn } from './ticket';

const RENEW_MS = 15 * 60 * 1000;

/** A node that keeps refusing a valid ticket makes the console verify it only this often. */
const VERIFY_MS = 60_000;

export interface Session {
  user: string;
  csrf: string;
  /** Empty on a node that is in no cluster. */
  cluster: string;
  /** Privileges that the user has on any path. */
  may: Set<string>;
}

/** The storage key of the state for an OpenID login. */
const STATE = 'quorate-openid-state';

let session = $state.raw<Session | null>(null);
let refusal = $state(false);

/** Whether an OpenID login was rejected. */
export const refused = () => refusal;

export const current = () => session;

/** Set when the ticket is no longer accepted; reset when the user signs in again, or out. */
let lapsed = $state(false);

/** Whether the login has expired. The page stays, and requests wait until the user has signed in again. */
export const expired = () => lapsed;

/** Continues the requests that wait for that. They are dropped when the user signs out. */
let waiting: (() => void)[] = [];

/** Counts the sign-outs, so that a request is never repeated for a later login. */
let signOuts = 0;

/** By path; read at login and when the ticket is renewed. */
let permissions = $state.raw<Permissions>();

/** Some methods and options are for this user alone, whatever the roles. */
export const isRoot = () => session?.user === 'root@pam';

/** Whether the user has the privilege on any path. The ticket's list omits those of pools, and serves only if the permissions could not be read. */
export const may = (privilege: string) =>
  session !== null && (isRoot() || (permissions ? holdsAnywhere(permissions, privilege) : session.may.has(privilege)));

/** Whether the user has the privilege on a path such as /vms/100. The API alone decides. */
export const mayOn = (path: string, privilege: string) => (permissions ? holds(permissions, path, privilege) : may(privilege));

/**
 * Logs NAME@REALM in with a password or a ticket. @param challenge the previous result; the
 * password is then the second factor @returns a challenge if a second factor is required
 */
export async function signIn(username: string, password: string, challenge = ''): Promise<string> {
  const answer = await request<LoginAnswer>(
    'POST',
    '/access/ticket',
    { username, password, ...(challenge ? { 'tfa-challenge': challenge } : {}) },
    '',
  );
  if (answer.NeedTFA) {
    return answer.ticket ?? '';
  }
  await enter(answer);
  return '';
}

async function enter(answer: LoginAnswer) {
  document.cookie = `${COOKIE}=${encodeURIComponent(answer.ticket ?? '')}; path=/; secure; samesite=strict`;
  if (session && session.user !== answer.username) {
    // Nothing that the previous user saw or typed may remain.
    history.replaceState(null, '', '#/');
    location.reload();
    await new Promise(() => {});
  }
  if (lapsed || !session) {
    verification.at = 0;
  }
  const before = signOuts;
  const privileges = new Set(Object.values(answer.cap ?? {}).flatMap(area => Object.keys(area)));
  const held = await readPermissions(answer.username);
  if (before === signOuts) {
    permissions = held;
    session = { user: answer.username, csrf: answer.CSRFPreventionToken ?? '', cluster: answer.clustername ?? '', may: privileges };
    lapsed = false;
    waiting.splice(0).forEach(proceed => proceed());
  }
}

const readPermissions = async (user: string) =>
  user === 'root@pam' ? undefined : request<Permissions>('GET', '/access/permissions', {}, '').catch(() => permissions);

/** Call it when the permissions may have changed: a guest in a pool has its own path. */
export async function refreshPermissions() {
  const asked = session;
  const held = asked && !lapsed ? await readPermissions(asked.user) : permissions;
  if (session === asked) {
    permissions = kept(permissions, held) as Permissions | undefined;
  }
}

/** Redirects to the provider of an OpenID realm, which redirects back to this page. */
export async function signInElsewhere(realm: string) {
  const address = await request<string>('POST', '/access/openid/auth-url', { realm, 'redirect-url': home() }, '');
  sessionStorage.setItem(STATE, new URL(address).searchParams.get('state') ?? '');
  location.assign(address);
}

const home = () => `${location.origin}/`;

/** Completes only a login that this browser began, so that a link cannot log anyone in. */
async function comeBack() {
  const back = new URLSearchParams(location.search);
  const [code, state] = [back.get('code'), back.get('state')];
  const begun = sessionStorage.getItem(STATE);
  if (!begun || state !== begun) {
    return;
  }
  sessionStorage.removeItem(STATE);
  history.replaceState(null, '', location.pathname + location.hash);
  try {
    await enter(await request<LoginAnswer>('POST', '/access/openid/login', { code: code ?? '', state, 'redirect-url': home() }, ''));
  } catch {
    refusal = true;
  }
}

function forgetTicket() {
  document.cookie = `${COOKIE}=; path=/; secure; samesite=strict; max-age=0`;
}

export function signOut() {
  forgetTicket();
  // The next user may have no permission for this page.
  location.replace('#/');
  signOuts++;
  session = null;
  permissions = permissionsRequest = undefined;
  lapsed = false;
  waiting = [];
}

const isUnauthenticated = (error: unknown) => error instanceof ApiError && error.status === 401;

const ownTicket = () => ticketIn(document.cookie, nodesTime() / 1000);

/** Resumes the session if the browser's ticket is still valid. Another tab may have replaced it. */
export async function renew() {
  const own = ownTicket();
  if (!own) {
    lapsed = session !== null;
    return;
  }
  const asked = session;
  try {
    await signIn(own.user, own.ticket);
  } catch (error) {
    // An unreachable node does not invalidate the ticket.
    if (isUnauthenticated(error) && session === asked && ownTicket()?.ticket === own.ticket) {
      forgetTicket();
      lapsed = session !== null;
    }
  }
}

export async function resume() {
  await comeBack();
  await renew();
  setInterval(() => session && renew(), RENEW_MS);
}

/** Is told of a request that changes something when it is sent. @returns what is told of its result, or its error */
type Observer = (path: string) => (outcome: unknown) => void;

const observers = new Set<Observer>();

/** @returns a function that stops it */
export function observeWrites(observer: Observer) {
  observers.add(observer);
  return () => void observers.delete(observer);
}

/** Calls the API for the user who is signed in. @param path below /api2/json */
export async function call<T>(verb: Verb, path: string, parameters: Record<string, string> = {}, abandoned?: AbortSignal): Promise<T> {
  const interested = verb === 'GET' ? [] : [...observers].map(observer => observer(path));
  const answer = asUser(() => request<T>(verb, path, parameters, session?.csrf ?? '', abandoned));
  interested.forEach(tell => answer.then(tell, tell));
  return answer;
}

let permissionsRequest: Promise<Permissions> | undefined;

/** The user's present permissions. The parts of a dialog share one request, since the answer grows with the number of pooled guests. */
export function ownPermissions(): Promise<Permissions> {
  if (isRoot()) {
    return Promise.resolve(UNRESTRICTED);
  }
  return (permissionsRequest ??= call<Permissions>('GET', '/access/permissions')
    .catch(() => UNRESTRICTED)
    .finally(() => (permissionsRequest = undefined)));
}

/** A GET that also returns the fields beside `data`. */
export const callWhole = async <T>(path: string): Promise<Partial<T>> => (await asUser(() => requestWhole<T>('GET', path, {}, ''))) ?? {};

/** The latest check of the ticket after a refusal, which all refused requests share. */
let verification = { at: 0, done: Promise.resolve() };

function verify() {
  if (!ownTicket() || Date.now() - verification.at > VERIFY_MS) {
    verification = { at: Date.now(), done: renew() };
  }
  return verification.done;
}

const signedInAgain = () => new Promise<void>(proceed => waiting.push(proceed));

/** A request that was refused for its ticket has done nothing, so it is sent again with a valid one. */
async function asUser<T>(send: () => Promise<T>): Promise<T> {
  const before = signOuts;
  if (untrack(expired)) {
    await signedInAgain();
  }
  const asked = session;
  try {
    return await send();
  } catch (error) {
    if (isUnauthenticated(error) && session && session === asked && !lapsed) {
      await verify();
    }
    if (!isUnauthenticated(error) || !session || before !== signOuts) {
      throw error;
    }
  }
  if (lapsed) {
    await signedInAgain();
  }
  return send();
}
