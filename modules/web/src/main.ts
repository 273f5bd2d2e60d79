import { mount } from 'svelte';
import { resume } from './api/session.svelte';
import App from './frame/App.svelte';
import { showAppearance, wantedLanguage } from './frame/appearance';
import { translateMessages } from './ui/messages';
import { speak } from './ui/words';
import './styles/tokens.css';
import './styles/components.css';
import './styles/frame.css';

/** French for those who chose it or whose browser asks for it, English for everybody else. */
async function translate() {
  const wanted = wantedLanguage();
  if (wanted.startsWith('fr')) {
    document.documentElement.lang = 'fr';
    const [own, messages] = await Promise.all([import('./ui/fr.json'), import('./ui/messages-fr/index')]);
    speak(wanted, own.default);
    translateMessages(messages.default);
  } else if (wanted.startsWith('en')) {
    speak(wanted, {});
  }
}

showAppearance();
Promise.allSettled([translate(), resume()]).then(() => mount(App, { target: document.body }));
