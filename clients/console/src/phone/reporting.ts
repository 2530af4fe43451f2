import { defineStore } from 'pinia'
import { computed, ref, shallowRef } from 'vue'
import { isProvisional } from '../record/provisional'
import { countsOf, filled, keptDetails } from '../reports/typed'
import { useLink } from '../session/link'
import { visible } from '../input/text'
import { useDraft } from '../ui/draft'
import { fromField } from '../ui/time'
import { all } from '../wire/http'
import { newID } from '../wire/id'
import type { ID, Kind, Report, ReportForm, ReportStage } from '../wire/types'
import { useAccount } from './account'
import { useFeed } from './feed'
import type { Kept } from './outbox/item'
import { note } from './outbox/shelf'
import { useOutbox } from './outbox/store'
import { usePlace } from './place'

const MAX_SENT_SHOWN = 20
export const MOST_PHOTOS = 9
/** The only kind offered until the phone has loaded the site's kinds. */
const fallbackKind: Kind = { code: 'OTHER', name: '其他事件', counts: ['dead', 'missing', 'injured', 'trapped'], details: [] }

type Texts = Record<string, string>
/** `thread` is set in a follow-up. `here`: send the phone's location with the report. */
interface Draft {
  thread?: ID; stage: ReportStage; kind: string; place: string; occurred: string; text: string; here: boolean
  counts: Texts; supplies: Texts; details: Texts
  /** The figures of the report that a follow-up continues. A draft of release 0.4 has none. */
  earlier?: Record<string, number>
  earlierDetails?: Texts
}
const emptyDraft = (): Draft => ({
  stage: 'first', kind: '', place: '', occurred: '', text: '', here: true, counts: {}, supplies: {}, details: {}, earlier: {},
  earlierDetails: {},
})

/**
 * The incident report that is being written, and those that were sent. All of it is stored on the phone, which may
 * kill the page while the camera app is open.
 */
export const useReporting = defineStore('reporting', () => {
  const [outbox, place, link, account] = [useOutbox(), usePlace(), useLink(), useAccount()]
  const [{ value: draft }, kept] = useDraft('field report', emptyDraft)
  const photos = shallowRef<Kept[]>([])
  const kinds = shallowRef([fallbackKind])
  const sent = shallowRef<Report[]>([])
  /** The phone had no room for the report, or for one of its photos. */
  const full = ref(false)
  const kind = computed(() => kinds.value.find((k) => k.code === draft.kind) ?? fallbackKind)
  const pickFilled = (keys: string[], texts: Texts) => filled(Object.fromEntries(keys.map((k) => [k, texts[k] ?? ''])))
  /** The typed figures as numbers (`counts`), and the keys of those that are invalid (`bad`). */
  const counted = computed(() => countsOf(pickFilled(kind.value.counts, draft.counts), draft.earlier))
  const hasPlace = () => !!(draft.place.trim() || (draft.here && place.fresh))
  const ready = computed(() => !!draft.kind && !counted.value.bad.length && hasPlace())

  // `note` is the phone's key-value store.
  const persist = () => note.write('reports', { kinds: kinds.value, sent: sent.value }).catch(() => undefined)
  const storageRead = Promise.all([note.read<{ kinds: Kind[]; sent: Report[] }>('reports'), note.read<Kept[]>('report photos')]).then(([known, taken]) => {
    if (known) [kinds.value, sent.value] = [known.kinds, known.sent]
    photos.value = taken ?? []
  }).catch(() => undefined)
  /** Loads the kinds and our reports. To save data, it runs only for the report tab or while kinds are missing. */
  async function refresh(): Promise<void> {
    await storageRead
    try {
      [kinds.value, sent.value] = await Promise.all([all<Kind>('/report-kinds'), all<Report>(`/field-reports?limit=${MAX_SENT_SHOWN}`, 1)])
    } catch { return }
    await persist()
  }
  const kindsLoaded = () => kinds.value.length > 1 // more than the fallback
  link.on('up', () => void storageRead.then(() => (kindsLoaded() ? undefined : refresh())))
  // Follow the events of our own reports. Once a report has photos, its held photos leave the outbox.
  useFeed().watch((ev) => {
    const r = ev.type === 'report' ? ev.data : undefined
    if (!r?.unit || r.unit !== account.unit) return
    sent.value = [r, ...sent.value.filter((x) => x.id !== r.id)].sort((a, b) => b.at - a.at).slice(0, MAX_SENT_SHOWN)
    const hasPhotos = r.form.photos && !isProvisional(ev)
    for (const i of outbox.kept) if (i.task.kind === 'report_photo' && i.task.report === r.id && hasPhotos) void outbox.arrived(i.id)
    void persist()
  })

  async function setPhotos(list: Kept[]): Promise<void> {
    photos.value = list.slice(0, MOST_PHOTOS)
    try { await note.write('report photos', photos.value) } catch { /* they stay in memory, and sending says if there is no room */ }
  }
  async function addPhotos(files: File[]): Promise<void> {
    await storageRead
    for (const f of files) {
      const data = await f.arrayBuffer().catch(() => undefined) // the phone may have taken the file away
      if (data) await setPhotos([...photos.value, { name: f.name || 'photo.jpg', type: f.type || 'image/jpeg', data }])
    }
  }

  /**
   * Begins a follow-up with the last figures, so that only changes are typed. If the report names its place,
   * the phone's location is left out, since the writer may have moved on.
   */
  function follow(thread: ID, f: ReportForm): void {
    const counts = Object.fromEntries(Object.entries(f.counts ?? {}).map(([k, n]) => [k, String(n)]))
    Object.assign(draft, emptyDraft(), {
      thread, stage: 'follow_up', kind: f.kind, place: f.place ?? '', here: !f.place, counts, supplies: { ...f.supplies }, details: { ...f.details },
      earlier: { ...f.counts }, earlierDetails: keptDetails(f.details),
    })
  }
  async function clear(): Promise<void> { kept.clear(); await setPhotos([]) }

  function form(): ReportForm {
    const where = visible(draft.place)
    const fix = draft.here ? place.fresh : undefined
    return {
      kind: draft.kind, title: [...where].slice(0, 30).join('') + kind.value.name, place: where || undefined, lat: fix?.lat, lon: fix?.lon,
      occurred: fromField(draft.occurred), text: draft.text.trim(), counts: counted.value.counts,
      supplies: kind.value.supplies ? filled(draft.supplies) : {},
      details: { ...draft.earlierDetails, ...pickFilled(kind.value.details, draft.details) },
    }
  }
  /** Queues the text, then each photo separately, so that photos don't delay it. True if the text was stored. */
  async function send(): Promise<boolean> {
    if (!ready.value) return false
    let report: ID | undefined
    try {
      report = await outbox.write({ kind: 'report', thread: draft.thread ?? newID(), stage: draft.stage, form: form() })
      const taken = photos.value
      await clear() // frees the room that the outbox needs for the same photos
      for (const photo of taken) await outbox.write({ kind: 'report_photo', report, files: 1, fit: true }, [photo])
      full.value = false
    } catch { full.value = true }
    return !!report
  }
  /** A revoked phone keeps neither sent reports nor the photos of an unsent one. */
  async function wipe(): Promise<void> { sent.value = []; await Promise.all([persist(), setPhotos([])]) }
  return { draft, photos, kinds, kind, sent, full, counted, ready, refresh, setPhotos, addPhotos, follow, clear, send, wipe }
})
