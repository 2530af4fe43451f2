type Events = WindowEventMap & DocumentEventMap

/** Event listeners that are removed together. Chromium before 90 ignores the option `signal`, which does the same. */
export class Listeners {
  private removals: (() => void)[] = []
  constructor(private options: AddEventListenerOptions = {}) {}

  add<K extends keyof Events>(on: EventTarget, type: K, f: (e: Events[K]) => void, options = this.options): void {
    on.addEventListener(type, f as EventListener, options)
    this.removals.push(() => on.removeEventListener(type, f as EventListener, options))
  }

  remove(): void { for (const remove of this.removals.splice(0)) remove() }
}
