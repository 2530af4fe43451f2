import { afterAll, vi } from 'vitest'

// A test's page has no server, so requests to its own address fail.
if (typeof location !== 'undefined') globalThis.fetch = () => Promise.reject(new TypeError('no server in this test'))

// The tests read Chinese texts, and happy-dom asks for English.
if (typeof location !== 'undefined') Object.defineProperty(navigator, 'languages', { value: ['zh-CN'], configurable: true })

// Vue drops a bubbling event whose stamp isn't later than its handler, and tests click in the millisecond of drawing.
Object.defineProperty(Event.prototype, '_vts', { value: Infinity, writable: true, configurable: true })

// A page's timers end with it. Here they are Node's, and one that fired after its file had ended would find no document.
const timers: unknown[] = []
const stopTimer = clearTimeout
for (const name of ['setTimeout', 'setInterval'] as const) {
  const start = new Proxy(globalThis[name], {
    apply(real, self, args) {
      timers.push(Reflect.apply(real, self, args))
      return timers.at(-1)
    },
  })
  Object.assign(globalThis, { [name]: start })
}

afterAll(async () => {
  // Vitest no longer answers for a file that has ended, so a component that still loads would stop the worker for a minute.
  await vi.dynamicImportSettled()
  for (const timer of timers) stopTimer(timer as number)
})
