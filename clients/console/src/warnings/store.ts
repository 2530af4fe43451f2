import { defineStore } from 'pinia'
import { computed, ref, shallowReactive, shallowRef, watch } from 'vue'
import { i18n } from '../i18n'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { useDraft } from '../ui/draft'
import { explain } from '../ui/fault'
import { gather } from '../ui/gather'
import { toast } from '../ui/toast'
import { go } from '../ui/view'
import { divisions as divisionNames, readDivisions } from '../video/places'
import { all, get, query } from '../wire/http'
import type { Event, ID, KnownDivision, List, Notice, NoticeInfo, NoticeProgress, SilentSite, Tally } from '../wire/types'
import { deliveryOf, endedThere } from './delivery'
import { shortCode } from './division'
import type { Form } from './form'
import { useGaps } from './gaps'
import { warns } from './notice'
import { byUrgency } from './own'

const PAGE_SIZE = 50
const RETRY_MS = 5000
const emptyTally: Tally = { listed: 0, sent: 0, delivered: 0, read: 0, confirmed: 0, must_confirm: 0, to_call: 0, calling: 0, overdue: 0 }

/** The site's warnings and call lists, with how far each has got. */
export const useWarnings = defineStore('warnings', () => {
  const [record, session] = [useRecord(), useSession()]
  // Whether the user may read notices, and may issue them.
  const reads = computed(() => session.has('talk_anywhere') || session.has('replay_all'))
  const writes = computed(() => session.has('warn'))
  const notices = shallowReactive(new Map<ID, Notice>())
  const liveTallies = shallowReactive(new Map<ID, Tally>())
  /** A throttled copy, so that the pages aren't redrawn for each event. */
  const tallies = gather(() => new Map(liveTallies))
  const tallyOf = (id: ID): Tally => tallies.value.get(id) ?? emptyTally
  /** Counts the loads. After each, views read their own lists again. */
  const loads = ref(0)
  const loaded = ref(false)
  const failed = ref('')
  /** The cursor of the notices that are older than those here. */
  const older = ref<string>()
  const chosen = ref<ID>()
  /** The warning that is being written. */
  const [form] = useDraft<Form | undefined>('warning', () => undefined)
  const followers = new Set<(p: NoticeProgress) => void>()

  // A notice's `cause` says why it has ended, so open notices have none.
  const open = computed(() => [...notices.values()].filter((n) => !n.cause)
    .sort((a, b) => Number(!!a.elsewhere) - Number(!!b.elsewhere) || byUrgency(a, b)))
  const ended = computed(() => [...notices.values()].filter((n) => n.cause).sort((a, b) => b.at - a.at))
  // elsewhere: the warning concerns nobody here. watched: a site below distributes it, and only shows it to
  // us.
  const inForce = computed(() => open.value.filter((n) => warns(n) && !n.elsewhere && !n.watched))

  /**
   * For each notice: the silent sites, the sites that have stopped sending it (stalled), and failed outlets.
   */
  const gaps = useGaps(() => open.value.length > 0)
  const silentOf = (id: ID) => gaps.value.get(id)?.silent?.filter((s) => s.reason) ?? []
  /** How many of our people only the site above lists. A share of the others would look too good. */
  const warnedAbove = shallowReactive(new Map<ID, number>())
  watch(gaps, (now) => { for (const n of open.value) warnedAbove.set(n.id, now.get(n.id)?.above ?? 0) })
  const stalledOf = (id: ID) => gaps.value.get(id)?.stalled ?? []
  /** The people, sites and outlets that a notice doesn't reach. Expiries have none: they need no call. */
  function gapsOf({ id, kind, cause }: Notice): { people: number; sites: SilentSite[]; outlets: number } {
    const none = { people: 0, sites: [], outlets: 0 }
    if (kind === 'expiry' || (cause && (cause !== 'done' || kind !== 'call_list'))) return none
    const people = deliveryOf(tallyOf(id), stalledOf(id)).unreachable ?? 0
    if (cause) return { ...none, people } // a call list has had its time without them
    return { people, sites: silentOf(id), outlets: gaps.value.get(id)?.outlets?.length ?? 0 }
  }
  function unreachedOf(n: Notice): number {
    const { people, sites, outlets } = gapsOf(n)
    return people + sites.length + outlets
  }
  const endedEarly = () => open.value.flatMap((n) => silentOf(n.id)).filter((s) => !s.behind && endedThere(s))
  watch(() => [...new Set(endedEarly().map((s) => s.name))], (now, before) => {
    const names = now.filter((name) => !before.includes(name)).join('、')
    if (names && writes.value) toast(i18n.global.t('warnings.sites_ended', { names }), 'error')
  })

  /** Stores a notice from an HTTP response, unless an event has already brought a copy, which is newer. */
  function take({ tally, ...n }: NoticeInfo): void {
    if (!notices.has(n.id)) notices.set(n.id, n)
    if (!liveTallies.has(n.id)) liveTallies.set(n.id, tally)
    if (n.overlap?.above) warnedAbove.set(n.id, n.overlap.above)
  }
  function onNoticeEvent(n: Notice): void {
    const newAndOpen = !notices.has(n.id) && !n.cause
    const writtenByUser = n.by === session.name && !n.source // source: the intake that it came by
    const worthToast = newAndOpen && n.kind !== 'expiry' && !writtenByUser
    notices.set(n.id, n)
    if (worthToast && writes.value) toast(i18n.global.t('warnings.came', { title: (n.exercise ? i18n.global.t('warnings.drill') : '') + n.title }), 'warn')
    // When the chosen notice is replaced, show its successor, unless the user is writing a warning.
    if (!n.cause || n.id !== chosen.value) return
    if (n.replaced_by && !form.value) chosen.value = n.replaced_by
  }
  record.watch((ev: Event) => {
    if (ev.type === 'notice' && ev.gone) {
      notices.delete(ev.key)
      liveTallies.delete(ev.key)
    } else if (ev.type === 'notice' && ev.data) onNoticeEvent(ev.data)
    if (ev.type !== 'notice_progress' || !ev.data) return
    const p = ev.data
    liveTallies.set(p.notice, p.tally)
    for (const f of followers) f(p)
  })
  /** Calls f with each change of a list of recipients, until the returned function is called. */
  function follow(f: (p: NoticeProgress) => void): () => void { followers.add(f); return () => followers.delete(f) }

  async function readOlder(): Promise<void> {
    const page = await get<List<NoticeInfo>>('/notices' + query({ limit: PAGE_SIZE, cursor: older.value }))
    page.items?.forEach(take)
    older.value = page.next
  }
  async function load(): Promise<void> {
    const thisLoad = ++loads.value
    try {
      for (const n of await all<NoticeInfo>('/notices?open=1')) take(n)
      await readOlder()
      loaded.value = true
      failed.value = ''
    } catch (err) {
      failed.value = explain(err)
      setTimeout(() => { if (thisLoad === loads.value && record.loaded) void load() }, RETRY_MS)
    }
  }
  watch(() => record.loaded && reads.value, (ready) => {
    notices.clear()
    liveTallies.clear()
    loaded.value = false
    older.value = undefined
    if (ready) void load()
  }, { immediate: true })
  // Runs before a different user logs in.
  session.whenOther(() => { chosen.value = undefined })

  /** The notice that `show` is opening on the warnings page. leaveCallList keeps it chosen. */
  let requested: ID | undefined
  /** Shows a notice, which may be older than those in the list. */
  async function show(id: ID, page: 'warnings' | 'callboard' = 'warnings'): Promise<void> {
    if (!notices.has(id)) take(await get<NoticeInfo>(`/notices/${id}`))
    chosen.value = id
    requested = page === 'warnings' ? id : undefined
    go(page)
  }
  /** Forgets a call list that is left over from the call board. It would hide the warnings in force. */
  function leaveCallList(): void {
    if (chosen.value !== requested && notices.get(chosen.value ?? '')?.kind === 'call_list') chosen.value = undefined
    requested = undefined
  }

  const divisions = shallowRef(new Map<string, KnownDivision>())
  /** The code of this site's division. */
  const own = computed(() => [...divisions.value.values()].find((d) => d.own)?.code ?? '')
  /** Loads the names of divisions. If that fails, the pages show codes. */
  async function readPlaces(): Promise<void> {
    const known = all<KnownDivision>('/divisions').then((list) => { divisions.value = new Map(list.map((d) => [d.code, d])) })
    await Promise.allSettled([known, readDivisions()])
  }
  const nameOf = (code: string): string => divisionNames.value.get(shortCode(code)) ?? divisions.value.get(code)?.name
    ?? (shortCode(code) === shortCode(session.site?.code ?? '') ? session.site?.name : undefined) ?? shortCode(code)

  return {
    reads, writes, notices, loads, loaded, failed, older, chosen, form, open, ended, inForce, divisions, own,
    gapsOf, unreachedOf, silentOf, warnedAbove, tallyOf, take, follow, readOlder, show, readPlaces, nameOf,
    stalledOf, leaveCallList,
  }
})
