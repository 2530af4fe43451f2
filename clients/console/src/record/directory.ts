import type { Event } from '../wire/types'

const DIRECTORY = new Set(['unit', 'contact', 'member'])
/** These show a person's name at once. */
const NEEDS_NAMES = new Set(['alert', 'message', 'roll_call', 'call', 'group'])
/** Below this many people, sorting them costs nothing. */
const LARGE = 2000
/** The pause grows with the book: 10 s for 100,000 people. */
const PEOPLE_PER_MS = 10
const AT_ONCE = 20

/**
 * Gathers the changes of a large address book. The desk sorts all people after each, so a call for help would
 * wait for a minute behind the events of an import.
 */
export class DirectoryChanges {
  private held: Event[] = []
  private timer?: ReturnType<typeof setTimeout>
  /** The changes since the last quiet time. The first ones, such as an administrator's own, show at once. */
  private count = 0

  constructor(private apply: (ev: Event) => void, private people: () => number) {}

  take(ev: Event): void {
    if (DIRECTORY.has(ev.type) && this.people() >= LARGE) {
      this.timer ??= this.pause()
      if (++this.count > AT_ONCE) { this.held.push(ev); return }
    }
    if (NEEDS_NAMES.has(ev.type)) this.flush()
    this.apply(ev)
  }

  clear(): void { this.held = [] }

  private flush(): void { for (const ev of this.held.splice(0)) this.apply(ev) }

  private pause(): ReturnType<typeof setTimeout> {
    const before = this.count
    return setTimeout(() => {
      this.flush()
      if (this.count > before) { this.timer = this.pause(); return }
      this.timer = undefined
      this.count = 0
    }, this.people() / PEOPLE_PER_MS)
  }
}
