// A REST API call and its error message.
import { type Coded, translated } from '../ui/messages';
import { t } from '../ui/words';
import { advice } from './advice';
import { queuedRead } from './readQueue';

const PATIENCE_MS = 30_000;

/** Power commands respond when they are done, and a BMC may need three minutes to boot. */
const FENCING_PATIENCE_MS = 300_000;

/** The first listing of a VM's backup starts a VM of its own, which is slow without KVM. */
const FILE_RESTORE_PATIENCE_MS = 600_000;

/** The Date header has whole seconds and arrives with a delay. */
const CLOCK_DOUBT_MS = 2000;

/** How far the nodes' clock is ahead of the browser's. */
let aheadMs = 0;

/** Converts browser time to node time; both in ms since 1970. */
export const nodesTime = (ms = Date.now()) => ms + aheadMs;

/** When the node last answered any request, in ms since 1970. */
let heardAt = 0;

export const lastHeard = () => heardAt;

/** What a reverse proxy answers for a node that does not respond. */
const GATEWAY = [502, 503, 504];

const warningListeners = new Set<(text: string) => void>();

function warningsOf(headers: Headers): string[] {
  const coded = headers.get('Quorate-Warnings-Coded');
  if (!coded) {
    return headers.get('Quorate-Warnings')?.split(',').map(decodeURIComponent) ?? [];
  }
  const json = new TextDecoder().decode(Uint8Array.from(atob(coded), byte => byte.charCodeAt(0)));
  return (JSON.parse(json) as Coded[]).map(translated);
}

/** Reports the warnings of successful changes. @returns a function that stops it */
export function observeWarnings(listener: (text: string) => void) {
  warningListeners.add(listener);
  return () => void warningListeners.delete(listener);
}

export type Verb = 'GET' | 'POST' | 'PUT' | 'DELETE';

export class ApiError extends Error {
  /**
   * @param status HTTP status; 0 = no response @param message for the user @param fields errors by
   * parameter @param code of the message, if it has one
   */
  constructor(
    readonly status: number,
    message: string,
    readonly fields: Record<string, string> = {},
    readonly code?: string,
  ) {
    super(message);
  }
}

interface Refusal {
  message?: string;
  errors?: Record<string, string>;
  'message-coded'?: Coded;
  'errors-coded'?: Record<string, Coded>;
}

const explained = (why: Coded) => advice(why) ?? translated(why);

const fieldErrors = (body: Refusal | null): Record<string, string> => ({
  ...body?.errors,
  ...Object.fromEntries(Object.entries(body?.['errors-coded'] ?? {}).map(([name, why]) => [name, explained(why)])),
});

/** Nodes of 0.3.0 name the privilege only in the text. */
function missingPrivilege(body: Refusal | null) {
  const coded = body?.['message-coded'];
  if (!coded) {
    return /^Permission check failed \((?<path>\S+), (?<privileges>.+)\)\s*$/.exec(body?.message ?? '')?.groups;
  }
  const { code, args } = coded.code === 'permission.denied' ? (coded.args.reason as Coded) : coded;
  return code === 'permission.missing-privilege' || code === 'permission.privileges' ? args : undefined;
}

export const responseError = (status: number, body: Refusal | null) =>
  new ApiError(status, refusal(status, body), fieldErrors(body), body?.['message-coded']?.code);

/** The error in a response. */
export function refusal(status: number, body: Refusal | null): string {
  const fields = Object.entries(fieldErrors(body)).map(([name, why]) => `${name}: ${why}`);
  const coded = body?.['message-coded'];
  const message = (coded ? explained(coded) : (body?.message ?? '')).trim();
  const missing = missingPrivilege(body);
  if (missing) {
    return t('Permission denied: you need the privilege {names} on {path}.', {
      names: String(missing.privileges).replaceAll('|', ` ${t('or')} `),
      path: String(missing.path),
    });
  }
  return (
    (fields.length ? fields.join('; ') : message) ||
    t('This node returned status {status} without a message: see the quorate-api log.', { status })
  );
}

const silence = (verb: Verb) =>
  new ApiError(
    0,
    verb === 'GET'
      ? t('The node is not responding.')
      : t('The node did not respond. Check whether the action took effect before you repeat it.'),
  );

/** @param path below /api2/json @param abandoned aborts the request */
export const request = async <T>(
  verb: Verb,
  path: string,
  parameters: Record<string, string>,
  csrf: string,
  abandoned?: AbortSignal,
): Promise<T> => (await requestWhole<{ data: T }>(verb, path, parameters, csrf, abandoned))?.data as T;

/** The same, with the extra fields that some methods return beside `data`. */
export async function requestWhole<T>(
  verb: Verb,
  path: string,
  parameters: Record<string, string>,
  csrf: string,
  abandoned?: AbortSignal,
): Promise<T | null> {
  const hasBody = verb === 'POST' || verb === 'PUT';
  // Proxies log URLs, so a password that has no body to go into is sent as a header.
  const { password, ...others } = parameters;
  const secret = !hasBody && password !== undefined;
  const form = new URLSearchParams(secret ? others : parameters);
  const query = !hasBody && form.size ? `?${form}` : '';

  const usual = path.endsWith('/file-restore/list') ? FILE_RESTORE_PATIENCE_MS : PATIENCE_MS;
  const patience = verb === 'POST' && path.startsWith('/cluster/ha/quorate/fenc') ? FENCING_PATIENCE_MS : usual;
  const deadline = () => (abandoned ? AbortSignal.any([AbortSignal.timeout(patience), abandoned]) : AbortSignal.timeout(patience));
  const send = async (signal: AbortSignal) => {
    const response = await fetch(`/api2/json${path}${query}`, {
      method: verb,
      headers: {
        ...(verb !== 'GET' && { CSRFPreventionToken: csrf }),
        ...(secret && { 'Quorate-Parameters': `${new URLSearchParams({ password })}` }),
      },
      body: hasBody ? form : undefined,
      signal,
    });
    const sentAt = Date.parse(response.headers.get('date') ?? '');
    if (Math.abs(sentAt - nodesTime()) > CLOCK_DOUBT_MS) {
      aheadMs = sentAt - Date.now();
    }
    const body: (Refusal & T) | null = await (response.ok ? response.json() : response.json().catch(() => null));
    return { response, body };
  };
  const { response, body } = await (verb === 'GET' ? queuedRead(path, deadline, send) : send(deadline())).catch(() => {
    throw silence(verb);
  });
  if (body === null && GATEWAY.includes(response.status)) {
    throw silence(verb);
  }
  heardAt = Date.now();
  if (!response.ok) {
    throw responseError(response.status, body);
  }
  for (const warning of warningsOf(response.headers)) {
    warningListeners.forEach(listener => listener(warning));
  }
  return body;
}
