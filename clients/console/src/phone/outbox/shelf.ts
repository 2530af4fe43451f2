import type { Item, Kept } from './item'

/** The outbox's storage. */
export interface Shelf {
  all(): Promise<Item[]>
  /** Stores an item, and its files at the same time if they are given. */
  put(item: Item, files?: Kept[]): Promise<void>
  files(item: Item): Promise<Kept[]>
  drop(id: string): Promise<void>
}

const DB_NAME = 'guantong.pocket'
let opened: Promise<IDBDatabase> | undefined

function open(): Promise<IDBDatabase> {
  return opened ??= new Promise<IDBDatabase>((resolve, reject) => {
    const request = indexedDB.open(DB_NAME, 1)
    request.onupgradeneeded = () => { for (const store of ['items', 'files', 'notes']) request.result.createObjectStore(store) }
    request.onerror = () => { opened = undefined; reject(request.error ?? new Error(DB_NAME)) }
    request.onsuccess = () => {
      const forget = () => { opened = undefined }
      request.result.onclose = forget
      request.result.onversionchange = () => { request.result.close(); forget() }
      resolve(request.result)
    }
  })
}

type Work<T> = (store: (name: string) => IDBObjectStore) => IDBRequest<T> | undefined

/**
 * Runs a transaction, and resolves once it is on disk. Safari closes the database of a page in the background,
 * so it is reopened once if needed.
 */
async function transact<T>(mode: IDBTransactionMode, work: Work<T>, mayRetry = true): Promise<T | undefined> {
  const db = await open()
  let tx: IDBTransaction
  try { tx = db.transaction(['items', 'files', 'notes'], mode, { durability: 'strict' }) } catch (err) {
    opened = undefined
    if (mayRetry) return transact(mode, work, false)
    throw err
  }
  return new Promise((resolve, reject) => {
    const request = work((name) => tx.objectStore(name))
    tx.oncomplete = () => resolve(request?.result)
    tx.onerror = tx.onabort = () => reject(tx.error ?? new DOMException('aborted', 'AbortError'))
  })
}

export const shelf: Shelf = {
  all: async () => (await transact('readonly', (s) => s('items').getAll() as IDBRequest<Item[]>)) ?? [],
  put: async (item, files) => {
    await transact('readwrite', (s) => {
      if (files) s('files').put(files, item.id)
      return s('items').put(item, item.id)
    })
  },
  files: async (item) => (await transact('readonly', (s) => s('files').get(item.id) as IDBRequest<Kept[] | undefined>)) ?? [],
  drop: async (id) => { await transact('readwrite', (s) => { s('files').delete(id); return s('items').delete(id) }) },
}

/** The fallback for a browser without storage. Items last only while the page is open. */
export function memory(): Shelf {
  const items = new Map<string, Item>()
  const filesByID = new Map<string, Kept[]>()
  return {
    all: () => Promise.resolve([...items.values()]),
    put: (item, files) => { items.set(item.id, item); if (files) filesByID.set(item.id, files); return Promise.resolve() },
    files: (item) => Promise.resolve(filesByID.get(item.id) ?? []),
    drop: (id) => { items.delete(id); filesByID.delete(id); return Promise.resolve() },
  }
}

/**
 * Falls back to memory when the disk is full, for alerts, confirmations and items that are already being sent.
 * New messages and reports are refused instead, since the page would claim to have saved them.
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
        const isNewWriting = ['message', 'report', 'report_photo'].includes(item.task.kind) && !item.started
        if (isNewWriting) throw err
        if (!files) spilled.set(item.id, item)
      }
    },
    files: (item) => disk.files(item),
    drop: async (id) => { spilled.delete(id); await disk.drop(id) },
  }
}

/** A key-value store in the same database, for data that the page shows offline. */
export const note = {
  read: <T>(name: string): Promise<T | undefined> => transact('readonly', (s) => s('notes').get(name) as IDBRequest<T | undefined>),
  write: async (name: string, value: unknown): Promise<void> => { await transact('readwrite', (s) => s('notes').put(value, name)) },
}
