import { getActivePinia } from 'pinia'
import { vi } from 'vitest'
import type { Component } from 'vue'
import { createApp, h, nextTick } from 'vue'
import { i18n } from '../../src/i18n'
import type { Drawer, Source } from '../../src/queue/matter'
import { gather } from '../../src/queue/order'
import QueueDialog from '../../src/queue/QueueDialog.vue'
import QueueList from '../../src/queue/QueueList.vue'
import { useQueue } from '../../src/queue/store'
import Toasts from '../../src/ui/Toasts.vue'
import type { QueuePart } from '../../src/wire/types'

/**
 * Mounts a component with the test's stores, and returns a function that removes it. Dialogs go into
 * #dialogs, as on the page.
 */
export function show(what: Component, props: Record<string, unknown> = {}): () => void {
  document.body.innerHTML = '<div id="page"></div><div id="dialogs"></div>'
  const app = createApp(what, props)
  app.use(getActivePinia()!).use(i18n).mount('#page')
  return () => app.unmount()
}

/** Finds an element by its data-testid. */
export const at = (id: string): HTMLElement => document.querySelector<HTMLElement>(`[data-testid="${id}"]`)!
export const everyAt = (id: string): HTMLElement[] => [...document.querySelectorAll<HTMLElement>(`[data-testid="${id}"]`)]

/** The queue's rows with only these sources and drawers. */
export function rowsOf(...uses: (() => Source | Drawer)[]) {
  const all = uses.map((use) => use())
  return gather(all.filter((x) => 'rows' in x), all.filter((x) => 'draw' in x))
}

/** Lets the queue read one item for each list of parts. Its ID is `item0` and so on. */
export async function serveQueue(...lists: Partial<QueuePart>[][]): Promise<void> {
  const items = lists.map((parts, i) => ({ id: `item${i}`, lead: parts[0], parts, counts: { all: parts.length } }))
  const others = globalThis.fetch
  const answer = { ok: true, text: () => Promise.resolve(JSON.stringify({ items })) }
  vi.stubGlobal('fetch', (url: string, init?: RequestInit) =>
    (url.includes('/queue?') ? Promise.resolve(answer) : others(url, init)))
  await useQueue().load()
  await nextTick()
}

/** Mounts the queue with the rows of some sources and drawers, and its dialogs. */
export function showQueue(...uses: (() => Source | Drawer)[]): () => void {
  return show({
    setup() {
      const rows = rowsOf(...uses)
      return () => [h(QueueList, { matters: rows.value }), h(QueueDialog), h(Toasts)]
    },
  })
}
