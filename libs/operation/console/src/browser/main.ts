import { CommandLine } from './command-line/command-line.ts';
import type { ConsoleSession, StreamUpdate } from './console-data.ts';
import { KeyBrowser } from './keys/key-browser.ts';
import { LiveStream } from './live/live-stream.ts';
import type { Verdict } from './live/verdict.ts';
import { Overview } from './overview/overview.ts';
import { SearchView } from './search/search-view.ts';
import { ShardsOverview } from './shards/shards-overview.ts';
import { button, byId, element, setText } from './view/dom.ts';
import { duration } from './view/format.ts';

const content = byId('content');

/** The overview that fits the messages of this node's stream. */
interface LiveView {
  readonly root: HTMLElement;
  readonly hasOthers: boolean;
  show(update: StreamUpdate): Verdict;
}

/** The page: one live stream, and four views of which the address bar chooses one. */
class Page {
  readonly #overview: LiveView;
  readonly #views: Readonly<Record<string, { readonly root: HTMLElement; show(): void }>>;
  #lastMs: number | null = null;

  constructor(session: ConsoleSession) {
    this.#overview = session.hasShards ? new ShardsOverview(session) : new Overview(session);
    this.#views = {
      keys: new KeyBrowser(session),
      search: new SearchView(),
      commands: new CommandLine(session.user),
    };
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
    const [name, view] =
      Object.entries(this.#views).find(([one]) => location.hash.startsWith(`#/${one}`)) ?? [];
    const { root } = view ?? this.#overview;
    document.body.dataset['view'] = name ?? 'overview';
    if (!root.isConnected) content.replaceChildren(root);
    view?.show();
    for (const link of document.querySelectorAll('#views a')) {
      const isCurrent = link.getAttribute('href') === `#/${name ?? ''}`;
      if (isCurrent) link.setAttribute('aria-current', 'page');
      else link.removeAttribute('aria-current');
    }
  }

  #show(update: StreamUpdate): void {
    this.#lastMs = update.atMs;
    this.#overview.root.classList.remove('stale');
    tell(this.#overview.show(update));
  }

  #lost(): void {
    this.#overview.root.classList.add('stale');
    const since =
      this.#lastMs === null ? '' : ` Last update ${duration(Date.now() - this.#lastMs)} ago.`;
    const advice = this.#overview.hasOthers
      ? ' The others may be healthy; their pages are linked below.'
      : '';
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
  const signIn = button('Sign in', () => location.assign('/console/login'), 'primary');
  content.replaceChildren(element('p', {}, signIn));
}

start().catch(() => {
  tell({ level: 'trouble', title: 'This node is unreachable', detail: 'Retrying.' });
  setTimeout(() => location.reload(), 3_000);
});
