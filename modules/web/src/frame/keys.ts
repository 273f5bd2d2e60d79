// Keyboard shortcuts: "/" searches, "?" shows help, and a letter activates the element with that
// `data-key`.

const OFF = 'quorate-letters-off';

export const lettersOn = () => localStorage.getItem(OFF) === null;

export function setLetters(on: boolean) {
  if (on) {
    localStorage.removeItem(OFF);
  } else {
    localStorage.setItem(OFF, '1');
  }
}

/** Elements that handle keys themselves. */
const TYPING = 'input, select, textarea, canvas, dialog, dialog *, [popover] *';

/** While one of these is shown, a key that misses it must not trigger anything else. */
const EXCLUSIVE = 'dialog[open], .console, .screen, .xterm';

/** Only these act immediately; the others also need Enter, to prevent accidents. */
const AT_ONCE = 'a, [aria-haspopup]';

/** @param explain shows the shortcut help */
export function press(event: KeyboardEvent, explain: () => void) {
  if (event.ctrlKey || event.metaKey || event.altKey || (event.target instanceof Element && event.target.matches(TYPING))) {
    return;
  }
  if (document.querySelector(EXCLUSIVE)) {
    return;
  }
  const found = /^[a-z]$/.test(event.key) && lettersOn() ? document.querySelector<HTMLElement>(`[data-key="${event.key}"]`) : null;
  if (event.key === '/') {
    document.getElementById('find')?.focus();
  } else if (event.key === '?') {
    explain();
  } else if (found) {
    // Also before a click: a menu gives the focus back to where it was.
    found.focus();
    if (found.matches(AT_ONCE)) {
      found.click();
    }
  } else {
    return;
  }
  event.preventDefault();
}
