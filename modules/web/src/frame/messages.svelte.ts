// Refusals and failures: they stay until they are closed, whatever page is shown by then.
import type { Choice } from '../ui/choice';

const MESSAGES_MAX = 4;

export interface Message {
  title: string;
  text: string;
  /** Where more is said. */
  href?: string;
  remedy?: Choice;
}

let shown = $state.raw<(Message & { id: number })[]>([]);
let lastId = 0;

export const messages = () => shown;

export function tell(message: Message) {
  shown = [...shown, { ...message, id: ++lastId }].slice(-MESSAGES_MAX);
}

/** Does what was clicked. @param refused the message's title when this fails */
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
