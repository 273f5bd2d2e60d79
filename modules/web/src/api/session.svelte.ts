// The login session. Only the ticket is stored outside memory.
import { holds, UNRESTRICTED, type Permissions } from './permissions';
import { ApiError, request, requestWhole, type Verb } from './request';
import { COOKIE, ticketIn } from './ticket';

const RENEW_MS = 15 * 60 * 1000;

export interface Session {
  user: string;
  csrf: string;
  /** Empty on a node that is in no cluster. */
  cluster: string;
  /** Privileges that the user has on any path. */
  may: Set<string>;
}

interface TicketAnswer {
  username: string;
  ticket: string;
  CSRFPreventionToken: string;
  clustername?: string;
  cap: Record<string, Record<string, number>>;
  /** The password was correct, but a second factor is required: the ticket grants no access yet. */
  NeedTFA?: number;
}

/** The storage key of the state for an OpenID login. */
const STATE = 'quorate-openid-state';

let session = $state.raw<Session | null>(null);
let refusal = $state(false);

/** Whether an OpenID login was rejected. */
export const refused = () => refusal;

export const current = () => session;

/** By path; read at login and when the ticket is renewed. */
let permissions = $state.raw<Permissions>();

/** Whether the user has the privilege on any path. The ticket omits those of pools. */
export const may = (privilege: string) => session !== null && (session.may.has(privilege) || session.user === 'root@pam' || Object.values(permissions ?? {}).some(held => privilege in held));

/** Whether the user has the privilege on a path such as /vms/100. The API alone decides. */
export const mayOn = (path: string, privilege: string) => (permissions ? holds(permissions, path, privilege) : may(privilege));

/**
 * Logs NAME@REALM in with a password or a ticket. @param challenge the previous result; the
 * password is then the second factor @returns a challenge if a second factor is required
 */
export async function signIn(username: string, password: string, challenge = ''): Promise<string> {
  const answer = await request<TicketAnswer>('POST', '/access/ticket', { username, password, ...(challenge ? { 'tfa-challenge': challenge } : {}) }, '');
  if (answer.NeedTFA) {
    return answer.ticket;
  }
  await enter(answer);
  return '';
}

async function enter(answer: TicketAnswer) {
  document.cookie = `${COOKIE}=${encodeURIComponent(answer.ticket)}; path=/; secure; samesite=strict`;
  const privileges = new Set(Object.values(answer.cap).flatMap(area => Object.keys(area)));
  permissions = answer.username === 'root@pam' ? undefined : await request<Permissions>('GET', '/access/permissions', {}, '').catch(() => undefined);
  session = { user: answer.username, csrf: answer.CSRFPreventionToken, cluster: answer.clustername ?? '', may: privileges };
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
    await enter(await request<TicketAnswer>('POST', '/access/openid/login', { code: code ?? '', state, 'redirect-url': home() }, ''));
  } catch {
    refusal = true;
  }
}

export function signOut() {
  document.cookie = `${COOKIE}=; path=/; secure; samesite=strict; max-age=0`;
  session = null;
}

/** Resumes the session if the browser's ticket is still valid. */
async function renew() {
  const kept = ticketIn(document.cookie, Date.now() / 1000);
  if (!kept) {
    if (session) {
      signOut();
    }
    return;
  }
  const asked = session;
  try {
    await signIn(kept.user, kept.ticket);
  } catch (error) {
    // An unreachable node does not invalidate the ticket.
    if (error instanceof ApiError && error.status === 401 && session === asked) {
      signOut();
    }
  }
}

export async function resume() {
  await comeBack();
  await renew();
  setInterval(() => session && renew(), RENEW_MS);
}

/** Calls the API for the user who is signed in. @param path below /api2/json */
export const call = <T>(verb: Verb, path: string, parameters: Record<string, string> = {}): Promise<T> => asUser(request<T>(verb, path, parameters, session?.csrf ?? ''));

let permissionsRequest: Promise<Permissions> | undefined;

/** The user's present permissions. The parts of a dialog share one request, since the answer grows with the number of pooled guests. */
export function ownPermissions(): Promise<Permissions> {
  if (session?.user === 'root@pam') {
    return Promise.resolve(UNRESTRICTED);
  }
  return (permissionsRequest ??= call<Permissions>('GET', '/access/permissions')
    .catch(() => UNRESTRICTED)
    .finally(() => (permissionsRequest = undefined)));
}

/** A GET that also returns the fields beside `data`. */
export const callWhole = async <T>(path: string): Promise<Partial<T>> => (await asUser(requestWhole<T>('GET', path, {}, ''))) ?? {};

async function asUser<T>(answer: Promise<T>): Promise<T> {
  const asked = session;
  try {
    return await answer;
  } catch (error) {
    // The error may arrive after a new login.
    if (error instanceof ApiError && error.status === 401 && session === asked) {
      signOut();
    }
    throw error;
  }
}
