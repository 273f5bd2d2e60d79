// Error messages stay until they are closed, even across pages.
import type { Choice } from '../ui/choice';

const MESSAGES_MAX = 4;

export interface Message {
  title: string;
  text: string;
  /** A link to details. */
  href?: string;
  remedy?: Choice;
}

let shown = $state.raw<(Message & { id: number })[]>([]);
let lastId = 0;

export const messages = () => shown;

export function tell(message: Message) {
  shown = [...shown, { ...message, id: ++lastId }].slice(-MESSAGES_MAX);
}

/** Runs a user action. @param refused the title of the error message */
export async function attempt(refused: string, what: () => Promise<unknown>) {
  try {
    await what();
  } catch (error) {
    tell({ title: refused, text: (error as Error).message });
  }
}

export function close(id: number) {
  shown = shown.filter(message => message.id !== id);
}
