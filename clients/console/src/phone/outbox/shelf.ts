import type { Item, Kept } from './item'

/** Where the phone keeps what is to be sent. */
export interface Shelf {
  all(): Promise<Item[]>
  /** Stores an item, and its files at the same time if they are given. */
  put(item: Item, files?: Kept[]): Promise<void>
  files(item: Item): Promise<Kept[]>
  drop(id: string): Promise<void>
}

const NAME = 'guantong.pocket'
let opened: Promise<IDBDatabase> | undefined

function open(): Promise<IDBDatabase> {
  return opened ??= new Promise<IDBDatabase>((done, fail) => {
    const asked = indexedDB.open(NAME, 1)
    asked.onupgradeneeded = () => { for (const store of ['items', 'files', 'notes']) asked.result.createObjectStore(store) }
    asked.onerror = () => { opened = undefined; fail(asked.error ?? new Error(NAME)) }
    asked.onsuccess = () => {
      const forget = () => { opened = undefined }
      asked.result.onclose = forget
      asked.result.onversionchange = () => { asked.result.close(); forget() }
      done(asked.result)
    }
  })
}

type Work<T> = (store: (name: string) => IDBObjectStore) => IDBRequest<T> | undefined

/** Ends when the phone has it on its disk. Safari closes the database of a page that was in the background: then it is opened anew. */
async function within<T>(mode: IDBTransactionMode, work: Work<T>, again = true): Promise<T | undefined> {
  const db = await open()
  let tx: IDBTransaction
  try { tx = db.transaction(['items', 'files', 'notes'], mode, { durability: 'strict' }) } catch (err) {
    opened = undefined
    if (again) return within(mode, work, false)
    throw err
  }
  return new Promise((done, fail) => {
    const asked = work((name) => tx.objectStore(name))
    tx.oncomplete = () => done(asked?.result)
    tx.onerror = tx.onabort = () => fail(tx.error ?? new DOMException('aborted', 'AbortError'))
  })
}

export const shelf: Shelf = {
  all: async () => (await within('readonly', (s) => s('items').getAll() as IDBRequest<Item[]>)) ?? [],
  put: async (item, files) => {
    await within('readwrite', (s) => {
      if (files) s('files').put(files, item.id)
      return s('items').put(item, item.id)
    })
  },
  files: async (item) => (await within('readonly', (s) => s('files').get(item.id) as IDBRequest<Kept[] | undefined>)) ?? [],
  drop: async (id) => { await within('readwrite', (s) => { s('files').delete(id); return s('items').delete(id) }) },
}

/** For a browser that keeps nothing: what is written goes out as long as the page is open. */
export function memory(): Shelf {
  const items = new Map<string, Item>()
  const kept = new Map<string, Kept[]>()
  return {
    all: () => Promise.resolve([...items.values()]),
    put: (item, files) => { items.set(item.id, item); if (files) kept.set(item.id, files); return Promise.resolve() },
    files: (item) => Promise.resolve(kept.get(item.id) ?? []),
    drop: (id) => { items.delete(id); kept.delete(id); return Promise.resolve() },
  }
}

/**
 * Keeps in memory what a full disk refuses, if it must go all the same: alerts, confirmations, and what is on its way.
 * New messages and reports are refused, since the page would promise to keep them.
 */
export function spilling(disk: Shelf): Shelf {
  const spilled = new Map<string, Item>()
  return {
    all: async () => [...(await disk.all()).filter((i) => !spilled.has(i.id)), ...spilled.values()],
    put: async (item, files) => {
      try {
        await disk.put(item, files)
        spilled.delete(item.id)
      } catch (err) {
        if (['message', 'report', 'report_photo'].includes(item.task.kind) && !item.started) throw err
        if (!files) spilled.set(item.id, item)
      }
    },
    files: (item) => disk.files(item),
    drop: async (id) => { spilled.delete(id); await disk.drop(id) },
  }
}

/** One thing besides the outbox: what the page shows without a link. */
export const note = {
  read: <T>(name: string): Promise<T | undefined> => within('readonly', (s) => s('notes').get(name) as IDBRequest<T | undefined>),
  write: async (name: string, value: unknown): Promise<void> => { await within('readwrite', (s) => s('notes').put(value, name)) },
}
