import { defineStore } from 'pinia'
import { computed, reactive, ref, watch } from 'vue'
import { keepLoading } from '../record/jobs'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { i18n } from '../i18n'
import { clock } from '../ui/time'
import { toast } from '../ui/toast'
import { all, del, patch, post, put } from '../wire/http'
import type {
  Entry, Event, Handover, Held, ID, Incident, IncidentItem, IncidentThing, Num, Position,
} from '../wire/types'

/** How long the notice of a takeover stays on the screen. */
const TAKEOVER_TOAST_MS = 10 * 60e3
/** Sorts an incident without a level after the levels 1 to 4. */
const UNRATED = 9

/** A thing from which an incident is being opened, with a suggested title. */
export interface Opening { thing?: IncidentThing; title?: string }

/** The open incidents, the things (calls, alerts, messages…) filed under them, and the duty log's entries. */
export const useDuty = defineStore('duty', () => {
  const record = useRecord()
  const session = useSession()
  const incidents = reactive(new Map<ID, Incident>())
  /** The incidents of each thing ("kind/key"). */
  const filed = reactive(new Map<string, Set<ID>>())
  /** Grows with every change, so that views know when to reload. */
  const changes = ref(0)
  const opening = ref<Opening>()
  const shown = ref<ID>()
  /** The list of all open incidents is shown, to view one or to file a thing. */
  const choosing = ref<{ thing?: IncidentThing }>()
  const writing = ref(false)

  // Whether this user may read the duty log, and may write in it.
  const reads = computed(() => session.has('talk_anywhere') || session.has('replay_all'))
  const writes = computed(() => session.has('talk_anywhere'))
  /** The open incidents, the most serious (level 1) first. Incidents without a level come last. */
  const open = computed(() => [...incidents.values()]
    .filter((x) => x.state === 'open')
    .sort((a, b) => (a.level || UNRATED) - (b.level || UNRATED) || a.began - b.began))
  /** The incident that this position works on. The server files the position's new items there. */
  const current = computed(() => open.value.find((x) => x.id === session.position?.incident))
  /** The open incidents that a thing is filed under. Unfiled things skip the search: a page shows hundreds. */
  function under(t: IncidentThing): Incident[] {
    const ids = filed.get(`${t.kind}/${t.key}`)
    return ids?.size ? open.value.filter((x) => ids.has(x.id)) : []
  }

  function updateFiled(key: string, gone: boolean): void {
    const [incident = '', kind, id] = key.split('/')
    const name = `${kind}/${id}`
    if (!gone) filed.set(name, new Set([...(filed.get(name) ?? []), incident]))
    else filed.get(name)?.delete(incident)
  }
  /** The position that this person has left. They are told who takes over. */
  let leftPosition: Num | undefined
  function announceTakeover(h: Handover): void {
    const takenByOther = !!h.to && h.to !== session.name
    if (takenByOther && (h.from === session.name || leftPosition === h.position)) {
      toast(i18n.global.t('duty.taken', { at: clock(h.at), who: record.personOf(h.to), desk: record.nameOf(h.position) }), 'warn', TAKEOVER_TOAST_MS)
    }
    const vacated = !h.to
    if (vacated && h.from === session.name) leftPosition = h.position
    if (!vacated && leftPosition === h.position) leftPosition = undefined
  }
  record.watch((ev: Event) => {
    if (ev.type === 'handover' && ev.data) announceTakeover(ev.data)
    if (!['incident', 'incident_item', 'entry'].includes(ev.type)) return
    if (ev.type === 'incident' && ev.gone) incidents.delete(ev.key)
    else if (ev.type === 'incident' && ev.data) incidents.set(ev.key, ev.data)
    if (ev.type === 'incident_item') updateFiled(ev.key, !!ev.gone)
    const isStatus = ev.type === 'entry' && ev.data?.kind === 'status' // hundreds may come at once, and the log polls
    if (!isStatus) changes.value++
  })
  /** Events that arrive during the load are newer than the list. */
  async function load(): Promise<void> {
    for (const x of await all<Incident>('/incidents?open=1')) if (!incidents.has(x.id)) incidents.set(x.id, x)
    for (const i of await all<IncidentItem>('/incidents/items?limit=1000')) updateFiled(`${i.incident}/${i.kind}/${i.key}`, false)
  }
  const mayLoad = () => record.loaded && reads.value
  const startLoading = keepLoading(load, mayLoad)
  watch(mayLoad, (ready) => {
    if (!ready) {
      incidents.clear()
      filed.clear()
      // Open dialogs aren't for the next user.
      opening.value = shown.value = choosing.value = undefined
      writing.value = false
      return
    }
    startLoading()
  }, { immediate: true })

  async function start(q: { title: string; place?: string; level?: number }, thing?: IncidentThing): Promise<void> {
    const x = await post<Incident>('/incidents', { ...q, ...thing })
    incidents.set(x.id, x)
    if (session.position && !current.value) await workOn(x.id)
  }
  const file = (incident: ID, t: IncidentThing) => post(`/incidents/${incident}/items`, { kind: t.kind, key: t.key })
  const unfile = (i: IncidentItem) => del(`/incidents/${i.incident}/items/${i.kind}/${i.key}`)
  const change = (incident: ID, q: Partial<Incident>) => patch<Incident>(`/incidents/${incident}`, q)
  async function workOn(incident: ID | undefined): Promise<void> {
    const desk = session.position
    if (desk && session.me) session.me.position = await put<Position>(`/positions/${desk.number}/incident`, { incident: incident ?? '' })
  }
  const write = (text: string, more: { incident?: ID; corrects?: ID } = {}, key?: ID) =>
    post<Entry | Held>('/entries', { text, ...more }, key)

  return { incidents, changes, opening, shown, choosing, writing, reads, writes, open, current, under, start, file, unfile, change, workOn, write }
})
