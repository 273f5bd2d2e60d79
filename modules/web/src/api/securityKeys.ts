// Security keys, and what computers and telephones have in their place (WebAuthn).
import { t } from '../ui/words';

/** Why the browser or the key refused, with what helps. */
function trouble(error: unknown): Error {
  switch ((error as Error).name) {
    case 'SecurityError':
      return new Error(t('Keys belong to a name: open this page by its node’s name instead of its address.'));
    case 'InvalidStateError':
      return new Error(t('This key is one of them already.'));
    case 'NotAllowedError':
      return new Error(t('No key answered. Plug it in or hold it to the reader and try again; the browser has to trust this node’s certificate, too.'));
    default:
      return error as Error;
  }
}

function requireSupport() {
  if (!('PublicKeyCredential' in window) || !PublicKeyCredential.parseCreationOptionsFromJSON) {
    throw new Error(t('This browser knows no security keys: use a newer one, or codes.'));
  }
}

async function answer(ask: () => Promise<Credential | null>): Promise<string> {
  requireSupport();
  try {
    return JSON.stringify(await ask());
  } catch (error) {
    throw trouble(error);
  }
}

/** @param challenge what the API asks a new key. @returns what the key says, for the API */
export const makeKey = (challenge: string) => answer(() => navigator.credentials.create({ publicKey: PublicKeyCredential.parseCreationOptionsFromJSON(JSON.parse(challenge).publicKey) }));

/** @param request what the API asks a user's keys. @returns what one of them says, for the API */
export const askKey = (request: { publicKey: PublicKeyCredentialRequestOptionsJSON }) => answer(() => navigator.credentials.get({ publicKey: PublicKeyCredential.parseRequestOptionsFromJSON(request.publicKey) }));
