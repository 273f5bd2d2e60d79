/** An element that takes a style sheet's text as <style> does, but under a policy that forbids those. */
function sheetElement(): HTMLElement {
  const sheet = new CSSStyleSheet();
  const element = document.createElement('span');
  element.hidden = true;
  document.adoptedStyleSheets = [...document.adoptedStyleSheets, sheet];
  Object.defineProperty(element, 'textContent', { set: (text: string) => sheet.replaceSync(text) });
  element.remove = () => {
    document.adoptedStyleSheets = document.adoptedStyleSheets.filter(each => each !== sheet);
    Element.prototype.remove.call(element);
  };
  return element;
}

/** Replaces <style> elements only. */
const createElement = (tag: string) => (tag === 'style' ? sheetElement() : Document.prototype.createElement.call(document, tag));

/** This document for xterm.js, which makes <style> elements with its colours and sizes. */
export function documentWithSheets(): Document {
  return new Proxy(document, {
    get(target, name) {
      if (name === 'createElement') {
        return createElement;
      }
      const value = Reflect.get(target, name, target);
      return typeof value === 'function' ? value.bind(target) : value;
    },
  });
}

/** Runs `action` while the real document replaces <style> elements too: xterm.js 6.0 ignores `documentOverride` for its scrollbar. */
export function withSheets(action: () => void) {
  Object.defineProperty(document, 'createElement', { value: createElement, configurable: true });
  try {
    action();
  } finally {
    Reflect.deleteProperty(document, 'createElement');
  }
}
