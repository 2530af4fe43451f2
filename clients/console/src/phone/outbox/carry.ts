import { sendAlert } from '../../alerts/send'
import { upload } from '../../messages/upload'
import { WireError, post, put } from '../../wire/http'
import type { Alert, Attachment } from '../../wire/types'
import { useSession } from '../../session/store'
import { clock, now } from '../../ui/time'
import { useFeed } from '../feed'
import { words } from '../words'
import { budget, chunk, width } from '../width'
import { shrink } from '../picture'
import type { Item, Kept, Task } from './item'

/** From this on a text says when it was written: a water level of an hour ago is no news. */
const LATE_MS = 2 * 60000
/** An item that is younger counts as written now. */
const FRESH_MS = 500

type Part = (part: number) => void
type Keep = (files: Kept[]) => Promise<void>

/** Brings one thing to the server under its own ID, so that it is there once however often this is tried. */
export async function carry(item: Item, files: Kept[], tell: Part, keep: Keep): Promise<'gone' | 'held'> {
  const { task, id } = item
  const unit = useSession().unit
  switch (task.kind) {
    case 'alert': return show(await sendAlert(task, id, item.at))
    case 'recall': return show(await post<Alert>(`/alerts/${task.alert}/clear`, { result: words.value.alarm.mistake }, id))
    case 'receipt': return how(await receipt(task, unit, id))
    case 'notice': return how(await post(`/notices/${task.notice}/receipts`, { state: task.state }, id))
    case 'fix': return how(await put(`/units/${unit}/fix`, {
      unit, lat: task.lat, lon: task.lon, accuracy_m: task.accuracy_m, at: now.value - (Date.now() - task.at),
    }, id))
    case 'report': return how(await postAged('/field-reports', {
      thread: task.thread, stage: task.stage, form: { ...task.form, learned: now.value - (Date.now() - item.at) },
    }, item))
    case 'report_photo': return how(await post(`/field-reports/${task.report}/photos`, { photos: await bring(task, files, tell, keep) }, id))
    case 'message': {
      const attachments = await bring(task, files, tell, keep)
      const late = (item.started ?? item.at) - item.at > LATE_MS
      const text = late ? `${task.text}\n${words.value.write.late(clock(item.at).slice(0, 5))}`.trim() : task.text
      const message = { to: task.to, text, precedence: task.precedence, lifetime: 0, sign: false, attachments }
      return how(await postAged('/messages', message, item))
    }
  }
}

/** Tells how long an item has waited, so that it stays real if an exercise has begun meanwhile. */
async function postAged(path: string, body: object, { id, at }: Item): Promise<unknown> {
  const age = Date.now() - at
  if (age < FRESH_MS) return post(path, body, id)
  try { return await post(path, { ...body, age_ms: age }, id) } catch (err) {
    if (!(err instanceof WireError) || err.reason !== 'bad_json') throw err
    return post(path, body, id) // a node with an older release doesn't know the age
  }
}

const how = (reply: unknown): 'gone' | 'held' => ((reply as { held?: unknown } | undefined)?.held ? 'held' : 'gone')

/** Shows an alert as the server's answer has it, since its event may come much later. */
function show(a: Alert | undefined): 'gone' | 'held' {
  if (!a) return 'held'
  const { alerts } = useFeed()
  if (!alerts.has(a.id) || a.state === 'cleared') alerts.set(a.id, a)
  return 'gone'
}

/** Somebody who heard an order without being a member of its groups is no recipient of its message, but stands on its list. */
async function receipt(task: Extract<Task, { kind: 'receipt' }>, unit: number, id: string): Promise<unknown> {
  try {
    if (task.message) return await post(`/messages/${task.message}/receipts`, { recipient: unit, state: task.state }, id)
  } catch (err) {
    const outside = err instanceof WireError && ['no_recipient', 'message_unknown'].includes(err.reason)
    if (!task.order || !outside) throw err
  }
  return post(`/orders/${task.order}/reached`, { unit })
}

/** Makes pictures small enough for the link, keeps them so, and uploads them: what was begun goes on where it stood. */
async function bring(task: { fit: boolean }, files: Kept[], tell: Part, keep: Keep): Promise<Attachment[]> {
  if (task.fit) {
    files = await Promise.all(files.map((f) => shrink(f, budget(width.bps))))
    task.fit = false
    await keep(files)
  }
  const whole = files.reduce((n, f) => n + f.data.byteLength, 0) || 1
  const out: Attachment[] = []
  let before = 0
  for (const f of files) {
    let [sent, at] = [0, performance.now()]
    out.push(await upload(new File([f.data], f.name, { type: f.type }), (p) => {
      if (!p.retrying && p.sent > sent) width.took(p.sent - sent, performance.now() - at)
      ;[sent, at] = [p.sent, performance.now()]
      tell((before + p.sent) / whole)
    }, undefined, undefined, undefined, () => chunk(width.bps)))
    before += f.data.byteLength
  }
  return out
}
