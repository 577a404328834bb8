import type { ConsoleSession, ConsoleUpdate } from './console-data.ts';
import { KeyBrowser } from './keys/key-browser.ts';
import { ClusterHistory } from './live/cluster-history.ts';
import { LiveStream } from './live/live-stream.ts';
import { verdictOf } from './live/verdict.ts';
import type { Verdict } from './live/verdict.ts';
import { Overview } from './overview/overview.ts';
import { button, byId, element, setText } from './view/dom.ts';
import { duration, time } from './view/format.ts';

const content = byId('content');

/** The page: one live stream, and two views of which the address bar chooses one. */
class Page {
  readonly #overview: Overview;
  readonly #keys: KeyBrowser;
  readonly #history = new ClusterHistory();
  #last: ConsoleUpdate | null = null;

  constructor(session: ConsoleSession) {
    this.#overview = new Overview(session);
    this.#keys = new KeyBrowser(session);
    const user = byId('user');
    setText(user, session.user);
    user.setAttribute('href', `/console/login?leave=${encodeURIComponent(session.user)}`);
    user.hidden = false;
    addEventListener('hashchange', () => this.#route());
    this.#route();
    new LiveStream(
      (update) => this.#show(update),
      () => this.#lost(),
    );
  }

  #route(): void {
    const showsKeys = location.hash.startsWith('#/keys');
    const view = showsKeys ? this.#keys.root : this.#overview.root;
    document.body.dataset['view'] = showsKeys ? 'keys' : 'overview';
    if (!view.isConnected) content.replaceChildren(view);
    if (showsKeys) this.#keys.show();
    for (const link of document.querySelectorAll('#views a')) {
      const isCurrent = (link.getAttribute('href') === '#/keys') === showsKeys;
      if (isCurrent) link.setAttribute('aria-current', 'page');
      else link.removeAttribute('aria-current');
    }
  }

  #show(update: ConsoleUpdate): void {
    this.#last = update;
    this.#history.add(update);
    this.#overview.show(update, this.#history);
    const verdict = verdictOf(update);
    const { leaderId, mode, term } = update;
    const since = this.#history.events.findLast(
      ({ name, fields }) => name === 'leader_changed' && fields['leader'] === String(leaderId),
    );
    const leads =
      leaderId === null || mode === 'standalone'
        ? ''
        : `Leader: node ${leaderId}${since === undefined ? '' : ` since ${time(since.atMs, update.atMs)}`}, term ${term}. `;
    tell({ ...verdict, detail: leads + verdict.detail });
  }

  #lost(): void {
    const since =
      this.#last === null ? '' : ` Last update ${duration(Date.now() - this.#last.atMs)} ago.`;
    const others = this.#last?.members.filter(({ isSelf }) => !isSelf) ?? [];
    const advice =
      others.length === 0 ? '' : ' The others may be healthy; their pages are linked below.';
    tell({
      level: 'trouble',
      title: 'This node is unreachable',
      detail: `Retrying every second.${since}${advice}`,
    });
  }
}

function tell({ level, title, detail }: Verdict): void {
  const verdict = byId('verdict');
  verdict.dataset['level'] = level;
  setText(byId('verdict-title'), title);
  setText(byId('verdict-detail'), detail);
  document.title = level === 'healthy' ? 'Kiwi' : `${title} – Kiwi`;
}

async function start(): Promise<void> {
  // The browser asks for a name and a password if the node wants them.
  const response = await fetch('/console/session');
  if (response.ok) {
    new Page((await response.json()) as ConsoleSession);
    return;
  }
  const { error } = (await response.json()) as { readonly error: { readonly message: string } };
  tell({ level: 'attention', title: 'Sign in to see the cluster', detail: error.message });
  content.replaceChildren(
    element(
      'p',
      {},
      button('Sign in', () => location.assign('/console/login'), 'primary'),
    ),
  );
}

start().catch(() => {
  tell({ level: 'trouble', title: 'This node is unreachable', detail: 'Retrying.' });
  setTimeout(() => location.reload(), 3_000);
});
