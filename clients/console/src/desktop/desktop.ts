/** Something that a person must know for as long as it waits for an answer. */
export interface Notice { tag: string; title: string; body: string; open: () => void }
interface Shown { close(): void }
/** The browser functions that Desktop needs. */
interface Means {
  /** Whether the console is already in front. */
  front: () => Promise<boolean>
  /** Shows a notification, if the browser allows it. */
  show: (n: Notice) => Shown | undefined
}

/** Shows a notification for each new notice in the background, and removes it when the notice ends. */
export class Desktop {
  /** The tags of the current notices, whether or not a notification was shown for them. */
  private told = new Set<string>()
  private shown = new Map<string, Shown>()
  constructor(private means: Means) {}

  /** Takes the current notices. */
  tell(list: Notice[]): void {
    const now = new Set(list.map((n) => n.tag))
    for (const tag of this.told) if (!now.has(tag)) { this.told.delete(tag); this.withdraw(tag) }
    for (const n of list) if (!this.told.has(n.tag)) { this.told.add(n.tag); void this.offer(n) }
  }
  /** The console is in front, so no notification is needed. */
  seen(): void { for (const tag of [...this.shown.keys()]) this.withdraw(tag) }

  private async offer(n: Notice): Promise<void> {
    if ((await this.means.front()) || !this.told.has(n.tag)) return
    const shown = this.means.show(n)
    if (shown) this.shown.set(n.tag, shown)
  }
  private withdraw(tag: string): void { this.shown.get(tag)?.close(); this.shown.delete(tag) }
}

const REPLY_TIMEOUT_MS = 200
const isInFront = () => document.visibilityState === 'visible' && document.hasFocus()

/** Returns a check of whether any page of the console in this browser is in front. */
export function front(channel: BroadcastChannel | undefined): () => Promise<boolean> {
  if (!channel) return () => Promise.resolve(isInFront()) // Safari before 15.4 can't ask the other pages
  const waiting = new Set<() => void>()
  channel.onmessage = (e) => {
    if (e.data === 'front?' && isInFront()) channel.postMessage('front')
    else if (e.data === 'front') for (const f of waiting) f()
  }
  return () => isInFront() ? Promise.resolve(true) : new Promise((resolve) => {
    const done = (yes: boolean) => { clearTimeout(timer); waiting.delete(answered); resolve(yes) }
    const answered = () => done(true)
    const timer = setTimeout(() => done(false), REPLY_TIMEOUT_MS)
    waiting.add(answered)
    channel.postMessage('front?')
  })
}
