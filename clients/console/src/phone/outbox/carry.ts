import { refusedForGood, sendAlert } from '../../alerts/send'
import { upload } from '../../messages/upload'
import { WireError, post, put } from '../../wire/http'
import type { Alert, Attachment, PersonStatus } from '../../wire/types'
import { useSession } from '../../session/store'
import { clock, now, serverTime } from '../../ui/time'
import { useFeed } from '../feed'
import { zh } from '../phone_texts'
import { words } from '../words'
import { budget, chunk, width } from '../width'
import { shrink } from '../picture'
import { tellMatters } from '../safe'
import type { Item, Kept, Task } from './item'

/** A text delayed by more than this says when it was written, so that old readings aren't taken as current. */
const LATE_MS = 2 * 60000
/** A younger item is sent without its age. */
const FRESH_MS = 500

type OnProgress = (fraction: number) => void
type SaveFiles = (files: Kept[]) => Promise<void>

/**
 * Sends one outbox item under its own ID, so that retries create no duplicates. Returns 'gone' if the site has
 * accepted it, or 'held' if only one node has stored it so far.
 */
export async function carry(item: Item, files: Kept[], onProgress: OnProgress, save: SaveFiles): Promise<'gone' | 'held'> {
  const { task, id } = item
  const unit = useSession().unit
  switch (task.kind) {
    case 'alert': return storeAlert(await sendAlert({ ...task, pressed: item.atServer }, id, item.at))
    case 'recall': return recall(task, id)
    case 'safe':
      if (await tellMatters(task.matter)) return 'gone'
      return outcomeOf(await post('/messages', { to: [], text: words.value.alarm.safe, precedence: 'routine' }, id))
    case 'receipt': return outcomeOf(await sendReceipt(task, unit, id))
    case 'head_count': return outcomeOf(await post(`/orders/${task.order}/reached`, { unit, moved: task.moved }))
    case 'notice': return outcomeOf(await post(`/notices/${task.notice}/receipts`, { state: task.state }, id))
    case 'answer':
      return outcomeOf(await postAged(`/notices/${task.notice}/answers`, { ...task.said, alerted: true }, item))
    case 'status':
      useFeed().statuses.set(unit, await put<PersonStatus>('/me/status', {
        activity: task.activity, age_ms: ageOf(item),
      }, id))
      return 'gone'
    // The fix's time is converted from the phone's clock to the server's (`now`).
    case 'fix': return outcomeOf(await put(`/units/${unit}/fix`, {
      unit, lat: task.lat, lon: task.lon, accuracy_m: task.accuracy_m, at: now.value - (Date.now() - task.at),
    }, id))
    case 'report': return outcomeOf(await postAged('/field-reports', {
      thread: task.thread, stage: task.stage, form: { ...task.form, learned: now.value - ageOf(item) },
    }, item))
    case 'report_photo': return outcomeOf(await post(`/field-reports/${task.report}/photos`, {
      photos: await uploadFiles(task, files, onProgress, save),
    }, id))
    case 'message': {
      const attachments = await uploadFiles(task, files, onProgress, save)
      const late = (item.started ?? item.at) - item.at > LATE_MS // `started`: the first attempt to send
      const text = late ? `${task.text}\n${zh.write.late(clock(item.at).slice(0, 5))}`.trim() : task.text
      const message = { to: task.to, text, precedence: task.precedence, lifetime: 0, sign: false, attachments }
      return outcomeOf(await postAged('/messages', message, item))
    }
  }
}

/**
 * How long an item has waited. If the server's clock gives a shorter time, that one counts: the phone's clock
 * was set forward meanwhile.
 */
function ageOf({ at, atServer }: Item): number {
  const byServer = atServer ? (serverTime() ?? 0) - atServer : -1 // negative if unknown
  return byServer < 0 ? Date.now() - at : Math.min(byServer, Date.now() - at)
}

/** Posts an item with its age, so that it isn't marked as part of an exercise that began while it waited. */
async function postAged(path: string, body: object, item: Item): Promise<unknown> {
  const age = ageOf(item)
  return post(path, age < FRESH_MS ? body : { ...body, age_ms: age }, item.id)
}

/** Posts a body with further fields, and without them if a node of the last release doesn't know them. */
async function postWithNewer<T>(path: string, body: object, newer: object, id: string): Promise<T> {
  try { return await post<T>(path, { ...body, ...newer }, id) } catch (err) {
    if (!(err instanceof WireError) || err.reason !== 'bad_json') throw err
    return post<T>(path, body, id)
  }
}

const outcomeOf = (reply: unknown): 'gone' | 'held' => ((reply as { held?: unknown } | undefined)?.held ? 'held' : 'gone')

async function recall({ alert, unsure }: Extract<Task, { kind: 'recall' }>, id: string): Promise<'gone' | 'held'> {
  try {
    return storeAlert(await postWithNewer<Alert>(`/alerts/${alert}/clear`,
      { result: words.value.alarm.mistake }, { press: alert, presses: 1 }, id))
  } catch (err) {
    const neverArrived = unsure && refusedForGood(err) && err.reason !== 'alert_taken' && err.fault !== 'conflict'
    if (neverArrived) return 'gone'
    throw err
  }
}

/** Puts the alert from the server's reply into the feed, since its event may come much later. */
function storeAlert(a: Alert | undefined): 'gone' | 'held' {
  if (!a) return 'held'
  const { alerts } = useFeed()
  const known = alerts.get(a.id)
  if (!known || a.state === 'cleared' || (a.presses ?? 1) > (known.presses ?? 1)) alerts.set(a.id, a)
  return 'gone'
}

/**
 * Sends a receipt. A non-member who heard an order is on the order's list but isn't a recipient of its message,
 * so the order is then confirmed directly.
 */
async function sendReceipt(task: Extract<Task, { kind: 'receipt' }>, unit: number, id: string): Promise<unknown> {
  try {
    if (task.message) return await post(`/messages/${task.message}/receipts`, { recipient: unit, state: task.state }, id)
  } catch (err) {
    const notRecipient = err instanceof WireError && ['no_recipient', 'message_unknown'].includes(err.reason)
    if (!task.order || !notRecipient) throw err
  }
  return post(`/orders/${task.order}/reached`, { unit })
}

/** Shrinks pictures to suit the link and uploads them. The shrunk files are saved, so that an upload can resume. */
async function uploadFiles(task: { fit: boolean }, files: Kept[], onProgress: OnProgress, save: SaveFiles): Promise<Attachment[]> {
  if (task.fit) {
    files = await Promise.all(files.map((f) => shrink(f, budget(width.bps))))
    task.fit = false // a retry mustn't shrink them again
    await save(files)
  }
  const totalBytes = files.reduce((n, f) => n + f.data.byteLength, 0) || 1
  const out: Attachment[] = []
  let doneBytes = 0
  for (const f of files) {
    let lastSent = 0
    let lastAt = performance.now()
    out.push(await upload(new File([f.data], f.name, { type: f.type }), (p) => {
      // Each chunk's duration updates `width`, the bandwidth estimate, which sets the next chunk's size.
      if (!p.retrying && p.sent > lastSent) width.took(p.sent - lastSent, performance.now() - lastAt)
      lastSent = p.sent
      lastAt = performance.now()
      onProgress((doneBytes + p.sent) / totalBytes)
    }, undefined, undefined, undefined, () => chunk(width.bps)))
    doneBytes += f.data.byteLength
  }
  return out
}
