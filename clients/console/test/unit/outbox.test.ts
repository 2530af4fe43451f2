import { createPinia, setActivePinia } from 'pinia'
import { beforeEach, describe, expect, it, vi } from 'vitest'
import type { Item, Kept, Task } from '../../src/phone/outbox/item'
import { next, rank } from '../../src/phone/outbox/item'
import type { Shelf } from '../../src/phone/outbox/shelf'
import { useOutbox } from '../../src/phone/outbox/store'
import { deliveryOf, isUndoing } from '../../src/phone/progress'
import { useLink } from '../../src/session/link'
import { useSession } from '../../src/session/store'
import { WireError } from '../../src/wire/http'
import type { User } from '../../src/wire/types'

const text = (what: string, more: object = {}): Task => ({ kind: 'message', to: [10001], text: what, precedence: 'routine', files: 0, fit: false, ...more })
const item = (id: string, task: Task, at = 0): Item => ({ id, at, by: 'wang', task, state: 'waiting' })

/** A phone's storage, which outlives the page. */
class Disk implements Shelf {
  items = new Map<string, Item>()
  kept = new Map<string, Kept[]>()
  all = async () => [...this.items.values()]
  put = async (i: Item, files?: Kept[]) => { this.items.set(i.id, structuredClone(i)); if (files) this.kept.set(i.id, files) }
  files = async (i: Item) => this.kept.get(i.id) ?? []
  drop = async (id: string) => { this.items.delete(id); this.kept.delete(id) }
}

describe('what goes first', () => {
  it('is an emergency, then confirmations, texts, positions, and originals last', () => {
    const items = [
      item('original', text('', { files: 1, later: true })), item('fix', { kind: 'fix', lat: 1, lon: 1, at: 0 }), item('text', text('x')),
      item('signed', { kind: 'receipt', message: 'm', state: 'signed' }), item('alert', { kind: 'alert' }),
    ]
    expect(items.sort((a, b) => rank(a) - rank(b)).map((i) => i.id)).toEqual(['alert', 'signed', 'text', 'fix', 'original'])
  })
  it('is nothing that somebody else has written on this phone', () => {
    expect(next([item('a', text('x'))], 'quick', 'li')).toBeUndefined()
    expect(next([item('a', text('x'))], 'quick', 'wang')?.id).toBe('a')
  })
  it('is a call for help beside a text that is still on its way', () => {
    const items = [item('text', text('x')), item('alert', { kind: 'alert' }, 5)]
    expect([next(items, 'quick', 'wang')?.id, next(items, 'help', 'wang')?.id]).toEqual(['text', 'alert'])
  })
  it('is a text beside a photo that is still on its way', () => {
    const items = [item('photo', text('', { files: 1 })), item('text', text('x'), 5)]
    expect(next(items, 'quick', 'wang')?.id).toBe('text')
    expect(next(items, 'files', 'wang')?.id).toBe('photo')
  })
})

describe('the outbox', () => {
  let disk: Disk
  /** The tasks that the server has accepted, by ID, so a repeated one counts once. */
  let server: Map<string, Task>
  /** Returns the error with which sending an item fails, if any. */
  let fail: ((i: Item) => unknown) | undefined
  let delivery: 'gone' | 'held'
  const openPage = () => {
    setActivePinia(createPinia())
    useSession().me = { user: { name: 'wang' } as User, unit: { number: 1, name: '', kind: 'person', revision: 1 }, rights: [] }
    const outbox = useOutbox()
    outbox.use(disk, async (i) => {
      const err = fail?.(i)
      if (err instanceof Error && !(err instanceof LostAnswer)) throw err
      server.set(i.id, i.task)
      if (err) throw new WireError('cut_off', 'unreachable')
      return delivery
    })
    return outbox
  }
  /** The server accepts the item, but its answer is lost. */
  class LostAnswer extends Error {}
  beforeEach(() => { disk = new Disk(); server = new Map(); fail = undefined; delivery = 'gone' })

  it('keeps a spare of what the last server has taken, and shows only a call for help that no desk has yet', async () => {
    const outbox = openPage()
    const [words, alert] = [await outbox.write(text('已到位')), await outbox.write({ kind: 'alert' })]
    delivery = 'held'
    useLink().up = true
    await outbox.load()
    await vi.waitFor(() => expect(outbox.kept.map((i) => i.state)).toEqual(['held', 'held']))
    expect(outbox.items.map((i) => i.id)).toEqual([alert])
    await outbox.arrived(alert, true)
    expect([outbox.items.length, disk.items.size]).toEqual([0, 2])
    for (const id of [words, alert]) await outbox.arrived(id)
    expect(disk.items.size).toBe(0)
  })

  it('says that the disk has refused a text, and lets a call for help pass it', async () => {
    const outbox = openPage()
    const plain = await outbox.write(text('已到位'))
    const plea = await outbox.write(text('救命'))
    fail = (i) => i.id === plain && new WireError('full', 'disk_reserve')
    useLink().up = true
    await outbox.load()
    await vi.waitFor(() => expect(outbox.items.map(deliveryOf)).toEqual(['unreachable']))
    expect([...server.keys()]).toEqual([plea])
    fail = undefined
    await vi.waitFor(() => expect(outbox.items).toEqual([]), 30_000)
  })

  it('keeps what is written without a link, also for the next page, and sends each once', async () => {
    const closed = openPage()
    for (const t of ['one', 'two', 'three']) await closed.write(text(t))
    expect(closed.waiting).toHaveLength(3)
    expect(server.size).toBe(0)
    const opened = openPage()
    useLink().up = true
    await opened.load()
    await vi.waitFor(() => expect(opened.items).toHaveLength(0))
    expect([...server.values()].map((t) => (t as { text: string }).text)).toEqual(['one', 'two', 'three'])
    expect(disk.items.size).toBe(0)
  })
  it('sends alerts and what it has kept even when the phone is full, and promises to keep nothing new', async () => {
    const outbox = openPage()
    await outbox.write(text('before'))
    disk.put = () => Promise.reject(new DOMException('full', 'QuotaExceededError'))
    await expect(outbox.write(text('after'))).rejects.toThrow()
    await outbox.write({ kind: 'alert' })
    useLink().up = true
    await outbox.load()
    await vi.waitFor(() => expect(outbox.items).toHaveLength(0))
    expect([...server.values()]).toEqual([{ kind: 'alert' }, text('before')])
  })
  it('sends again under the same ID what was accepted without an answer', async () => {
    vi.useFakeTimers()
    const outbox = openPage()
    useLink().up = true
    fail = () => { fail = undefined; return new LostAnswer() }
    await outbox.write(text('x'))
    await vi.waitFor(() => expect(server.size).toBe(1))
    expect(outbox.waiting).toHaveLength(1) // nothing says yet that it has arrived
    await vi.advanceTimersByTimeAsync(5000)
    expect(outbox.items).toHaveLength(0)
    expect(server.size).toBe(1)
    vi.useRealTimers()
  })
  it('says what the server refused, and sends the rest', async () => {
    const outbox = openPage()
    useLink().up = true
    fail = (i) => (i.task.kind === 'message' && i.task.text === 'bad' ? new WireError('bad_request', 'too_long') : undefined)
    await outbox.write(text('bad'))
    await outbox.write(text('good'))
    await vi.waitFor(() => expect(outbox.stuck).toHaveLength(1))
    expect(outbox.stuck[0].reason).toBe('too_long')
    await vi.waitFor(() => expect(server.size).toBe(1))
    fail = undefined
    await outbox.retry(outbox.stuck[0])
    await vi.waitFor(() => expect(outbox.items).toHaveLength(0))
  })
  it('shows nothing as kept that the phone had no room for', async () => {
    const outbox = openPage()
    disk.put = () => Promise.reject(new DOMException('', 'QuotaExceededError'))
    await expect(outbox.write(text('x'))).rejects.toThrow()
    expect(outbox.items).toHaveLength(0)
  })
  it('keeps only the last position', async () => {
    const outbox = openPage()
    for (let i = 0; i < 3; i++) await outbox.write({ kind: 'fix', lat: i, lon: 0, at: i })
    expect(outbox.items.map((i) => (i.task as { lat: number }).lat)).toEqual([2])
  })
  it('takes back an alert that has not left, and no other', async () => {
    const outbox = openPage()
    const early = await outbox.write({ kind: 'alert' })
    expect(await outbox.recall(early)).toBe(true)
    expect(disk.items.size).toBe(0)
    useLink().up = true
    const late = await outbox.write({ kind: 'alert' })
    await vi.waitFor(() => expect(server.size).toBe(1))
    expect(await outbox.recall(late)).toBe(false)
  })
})

it('does not show a new call for help as being withdrawn', () => {
  const undone = [item('first', { kind: 'alert' }, 1), item('undo', { kind: 'recall', alert: 'first' }, 2)]
  expect([isUndoing(undone), isUndoing([...undone, item('second', { kind: 'alert' }, 3)])]).toEqual([true, false])
})
