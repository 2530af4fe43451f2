import type { Num } from '../../wire/types'
import { useAccount } from '../account'
import { words } from '../words'
import type { Kept } from './item'
import { note as storage } from './shelf'
import { useOutbox } from './store'

const STORAGE_KEY = 'unfinished'
/** `copies` has the recipients of each message that gets the note. */
interface Saved { phone?: string; at: number; copies: Num[][]; file: Kept }
const saved = new Map<UnfinishedNote, Saved>()
const store = () => storage.write(STORAGE_KEY, [...saved.values()]).catch(() => undefined)

/** Keeps a voice note on disk while it is spoken, since the page may be reloaded or the battery may run out. */
export class UnfinishedNote {
  private readonly origin = { phone: useAccount().phone?.id, at: Date.now() }
  private dropped = false

  async keep(copies: Num[][], soFar: () => Promise<Kept>): Promise<void> {
    const file = await soFar()
    if (this.dropped || this.origin.phone !== useAccount().phone?.id) return
    saved.set(this, { ...this.origin, copies, file })
    await store()
  }
  drop(): void {
    this.dropped = true
    if (saved.delete(this)) void store()
  }
}

/** Puts the notes that the last page didn't finish into the outbox. */
export async function sendUnfinishedNotes(): Promise<void> {
  const left = await storage.read<Saved[]>(STORAGE_KEY) ?? []
  const text = words.value.write.broken_off_text
  for (const { at, copies, file } of left.filter((x) => x.phone === useAccount().phone?.id)) {
    for (const to of copies) {
      const task = { kind: 'message', to, text, precedence: 'routine', files: 1, fit: false } as const
      await useOutbox().write(task, [file], undefined, Date.now() - at)
    }
  }
  if (left.length) await store()
}

export async function dropUnfinishedNotes(): Promise<void> {
  for (const note of [...saved.keys()]) note.drop()
  await store()
}
