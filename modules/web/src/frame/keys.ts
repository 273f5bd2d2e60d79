// Single keys: "/" finds, "?" explains, letters press what has their `data-key`.

const OFF = 'quorate-letters-off';

export const lettersOn = () => localStorage.getItem(OFF) === null;

export function setLetters(on: boolean) {
  if (on) {
    localStorage.removeItem(OFF);
  } else {
    localStorage.setItem(OFF, '1');
  }
}

/** What takes keys itself. */
const TYPING = 'input, select, textarea, canvas, dialog, dialog *, [popover] *';

/** Only these; the others need Enter as well, for a key is pressed quickly. */
const AT_ONCE = 'a, [aria-haspopup]';

/** @param explain shows which keys there are */
export function press(event: KeyboardEvent, explain: () => void) {
  if (event.ctrlKey || event.metaKey || event.altKey || (event.target instanceof Element && event.target.matches(TYPING))) {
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
