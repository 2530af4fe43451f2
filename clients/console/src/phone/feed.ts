import { defineStore } from 'pinia'
import { computed, ref, shallowReactive, shallowRef, watchEffect } from 'vue'
import { stands } from '../groups/orders'
import { hereSince, STANDS_MS, askInbox, waitingMessages } from '../record/inbox'
import { isDutyRoom } from '../record/find'
import { labelOf, pastName } from '../record/label'
import { Resume } from '../record/resume'
import { useLink } from '../session/link'
import { now } from '../ui/time'
import { dropAllClears, refresh } from '../warnings/own'
import { WireError, all, get, query } from '../wire/http'
import { nodes } from '../wire/nodes'
import type {
  Alert, Attendee, Burst, CallRecord, Conference, ConferenceInfo, Event, Fix, Group, ID, List, Message, NamedMatter, Num,
  OwnNotice, PastNames, PersonStatus, Receipt, RollCall, Site, SiteInfo, SiteName, Status, Unit,
} from '../wire/types'
import { followUnits } from './names'
import { notAsked, type OpenList } from './open'
import { otherSite } from './origin'
import { note as storage } from './outbox/shelf'
import { words } from './words'

/** How many of the newest objects of each kind the phone stores. */
const KEEP = {
  message: 200, burst: 100, roll_call: 50, alert: 50, former_group: 50, call: 30, attendee: 30, came: 200, own_matter: 5,
}
/** Events that others follow, but that aren't kept here. */
const PASSED_ON = ['report', 'member', 'annotation', 'layer', 'base_map', 'matter']
const INITIAL_LIMIT = 60
const SAVE_MS = 3000
const RETRY_MS = 10000
/** The degraded states in which speech isn't recorded. */
const NO_RECORDING = ['disk_reserve', 'disk_full', 'recorder_failed']
const STORAGE_KEY = 'feed'
interface Saved {
  user: string; seq: number; incarnation: number; tables: Record<string, [string | number, unknown][]>; heard: ID[]
  since: number; exercise?: string; ended?: number; site?: { name: string; teamHidden: boolean }; inbox?: OpenList
}

/**
 * What a phone needs of the site's record. It is kept on the phone: the page shows it without a link, and asks
 * only for what is newer.
 */
export const useFeed = defineStore('feed', () => {
  const link = useLink()
  const groups = shallowReactive(new Map<Num, Group>())
  const units = shallowReactive(new Map<Num, Unit>())
  const fixes = shallowReactive(new Map<Num, Fix>())
  const messages = shallowReactive(new Map<ID, Message>())
  const alerts = shallowReactive(new Map<ID, Alert>())
  const orders = shallowReactive(new Map<ID, RollCall>())
  const bursts = shallowReactive(new Map<ID, Burst>())
  const conferences = shallowReactive(new Map<ID, Conference>())
  /** This user's part in each conference, their past calls, and their status. */
  const attendance = shallowReactive(new Map<ID, Attendee>())
  const calls = shallowReactive(new Map<ID, CallRecord>())
  const statuses = shallowReactive(new Map<Num, PersonStatus>())
  /** The matters of this user's calls for help, which matter.ts reads. */
  const matters = shallowReactive(new Map<ID, NamedMatter>())
  const ownSite = shallowRef({ name: '', teamHidden: false })
  const notices = shallowReactive(new Map<ID, OwnNotice>())
  /** What the server has said is open. inbox.ts decides when to ask. */
  const inbox = shallowRef(notAsked())
  /** This user's receipts, by message ID. */
  const receipts = shallowReactive(new Map<ID, Receipt>())
  /** Speech that was heard here, live or later, and messages that were read. */
  const heard = shallowReactive(new Set<ID>())
  /** When this phone first had a link, by the server's clock. It hasn't missed anything older. */
  const since = ref(0)
  const loaded = ref(false)
  /** The name of the site's running exercise, or empty. */
  const exercise = ref('')
  /** When the site's last exercise ended. The next one may have the same name. */
  const exerciseEndedAt = ref(0)
  /** Whether the site is able to record speech. */
  const recording = ref(true)
  /** The site's incarnation, which a restore changes. */
  const incarnation = ref(0)
  /**
   * The alerts and messages that the phone discarded when it had to reload everything. If the site was
   * restored from a backup, the user's calls for help among them are sent again.
   */
  const dropped = shallowRef({ alerts: [] as Alert[], messages: [] as Message[] })
  const siteNames = shallowReactive(new Map<number, string>())
  /** Messages outlast the membership, and still name their group. */
  const formerGroups = shallowReactive(new Map<Num, string>())
  /** When the user became a member of a group, if this phone saw that. */
  const joinedAt = shallowReactive(new Map<Num, number>())
  /** When the site got other sites' messages, if this phone saw that. A thin link may take an hour. */
  const came = shallowReactive(new Map<ID, { at: number }>())
  /** Holds events back until the lists are loaded. Most of the site's events aren't for this phone. */
  const sequencer = new Resume(-1, true)
  const pastNames = shallowReactive(new Map<Num, PastNames>())
  const needUnit = followUnits(units, pastNames, saveSoon)
  const tables = {
    group: groups, unit: units, fix: fixes, message: messages, alert: alerts, roll_call: orders, burst: bursts, conference: conferences, receipt: receipts,
    own_notice: notices, site_name: siteNames, joined_at: joinedAt, former_group: formerGroups,
    attendee: attendance, call: calls, person_status: statuses, came, own_matter: matters, past_names: pastNames,
  } as Record<string, Map<string | number, unknown>>
  const keyedByNumber = ['group', 'unit', 'fix', 'person_status', 'past_names']
  const watchers: ((ev: Event) => void)[] = []
  const watch = (f: (ev: Event) => void): void => { watchers.push(f) }
  let user = ''
  let unit = 0
  let formerly: Num[] = []

  /** Shows what the user said and got under an earlier number as their own. */
  function adoptFormer(): void {
    if (!formerly.length) return
    const own = (n: Num) => (formerly.includes(n) ? unit : n)
    for (const m of messages.values()) messages.set(m.id, { ...m, from: own(m.from), to: m.to.map(own) })
    for (const b of bursts.values()) bursts.set(b.id, { ...b, talker: own(b.talker) })
  }

  function updateExercise(site: Site | SiteInfo | undefined, at: number): void {
    const name = site?.exercise ?? ''
    if (exercise.value && !name) exerciseEndedAt.value = Math.max(exerciseEndedAt.value, at)
    exercise.value = name
    saveSoon()
  }
  /** Whether a thing belongs to an exercise of this site that has ended. The end of another site's isn't known. */
  const exerciseOver = (x: { exercise?: string; at: number; from?: Num }): boolean =>
    !!x.exercise && !otherSite(x.from ?? 0, unit) && (x.exercise !== exercise.value || x.at < exerciseEndedAt.value)

  /** Other people's calls, statuses and attendance aren't kept, nor the system's calls to the user's telephone. */
  function isOthers(ev: Event): boolean {
    if (ev.type === 'attendee' || ev.type === 'person_status') return ev.data?.unit !== unit
    if (ev.type !== 'call' || !ev.data) return false
    const { from, to, by, outside } = ev.data
    return (from !== unit && to !== unit) || by === 'system' || (!from && !outside)
  }
  const isNewFromAfar = (m: Message) => !!otherSite(m.from, unit) && [...messages.values()].every((x) => x.seq < m.seq)
  function apply(ev: Event): void {
    if (isOthers(ev)) return
    if (ev.type === 'site' && ev.data) ownSite.value = { ...ownSite.value, name: ev.data.name }
    if (ev.type === 'site') updateExercise(ev.data, ev.at)
    if (ev.type === 'member' && ev.data?.unit === unit && !groups.has(ev.data.group)) joinedAt.set(ev.data.group, ev.at)
    if (ev.type === 'message' && ev.data && isNewFromAfar(ev.data)) came.set(ev.data.id, { at: ev.at })
    const table = tables[ev.type]
    if (PASSED_ON.includes(ev.type)) for (const w of watchers) w(ev)
    if (!table) return
    const key = keyedByNumber.includes(ev.type) ? Number(ev.key) : ev.key
    // An all-clear that this notice may have made obsolete is dropped, and the warnings are reloaded below.
    const droppedAllClear = ev.type === 'own_notice' && !!ev.data && dropAllClears(notices, ev.data)
    if (ev.type === 'receipt') keepOwnReceipt(ev.data)
    else if (ev.type === 'attendee' && ev.data) attendance.set(ev.data.conference, ev.data)
    else if (ev.gone && ev.type === 'group') loseGroup(Number(key))
    else if (ev.gone) table.delete(key)
    else if (ev.data) table.set(key, ev.data)
    if (ev.type === 'message') adoptFormer()
    for (const w of watchers) w(ev)
    if (ev.type === 'own_notice') saveNow(); else saveSoon()
    if (droppedAllClear) void loadNotices()
  }
  function loseGroup(n: Num): void {
    const lost = groups.get(n)
    if (!lost) return
    formerGroups.set(n, lost.name)
    groups.delete(n)
    // The site won't tell this phone when the group's calls for help are over.
    const showsAlert = (g: Group, a: Alert) => g.number === a.group || g.alert === a.id
    for (const a of [...alerts.values()].filter((x) => x.unit !== unit && x.state !== 'cleared' && showsAlert(lost, x))) {
      if (![...groups.values()].some((g) => showsAlert(g, a))) alerts.delete(a.id)
    }
  }
  const keepOwnReceipt = (r?: Receipt): void => {
    if (!r || ![unit, ...formerly].includes(r.recipient)) return
    const signed = receipts.get(r.message)
    if (signed?.state !== 'signed' || signed.recipient === r.recipient) receipts.set(r.message, r)
  }

  async function loadPage<T extends { id: ID }>(path: string, into: Map<ID, T>): Promise<void> {
    const before = new Map(into)
    const reply = await get<List<T> & { receipts?: Receipt[] }>(path)
    // An event that came meanwhile may be newer than the reply. If it isn't, the next one follows.
    for (const v of reply.items ?? []) if (into.get(v.id) === before.get(v.id)) into.set(v.id, v)
    reply.receipts?.forEach(keepOwnReceipt)
    adoptFormer()
  }
  /** Loads a list of open things to its end. */
  async function loadPages<T extends { id: ID }>(path: string, into: Map<ID, T>): Promise<void> {
    const before = new Map(into)
    for (const v of await all<T>(path)) if (into.get(v.id) === before.get(v.id)) into.set(v.id, v)
    adoptFormer()
  }
  /** Also brings the messages that chatter has buried. */
  async function loadInbox(): Promise<void> {
    const before = inbox.value
    const newest = [...messages.values()].reduce((seq, m) => Math.max(seq, m.seq), 0)
    const items = await askInbox()
    if (inbox.value !== before) return // the user or their groups have changed
    for (const m of waitingMessages(items)) if (!messages.has(m.id)) messages.set(m.id, m)
    adoptFormer()
    const answer = items ? { items: items.map((x) => ({ ...x, message: undefined })), covers: newest } : before
    inbox.value = { ...answer, askedAt: now.value, askedAfter: newest }
    saveSoon()
  }
  /** An order stands however old it is. If the server no longer lists it, it was called off while we were away. */
  async function loadOrders(): Promise<void> {
    const before = new Map(orders)
    await Promise.all([
      loadPage('/roll-calls' + query({ from: Date.now() - STANDS_MS, limit: INITIAL_LIMIT }), orders),
      loadPages('/roll-calls?current=1&limit=1000', orders),
    ])
    for (const [id, r] of before) if (r.until_called_off && orders.get(id) === r) orders.delete(id)
  }
  const loadRecent = (): Promise<void>[] => [
    loadOrders(), loadPages('/alerts?open=1', alerts),
    loadPage('/messages' + query({ limit: INITIAL_LIMIT, receipts: 1 }), messages),
  ]
  /** Loads recent orders, alerts and messages, such as those from before the user joined a group. */
  async function loadSaid(): Promise<void> {
    await Promise.allSettled(loadRecent())
    inbox.value = { ...inbox.value, askedAt: 0 }
    saveSoon()
  }
  /** Loads the newest alerts, cleared ones too, and people's locations. */
  async function loadCallers(): Promise<void> {
    await Promise.all([loadPage('/alerts?open=1', alerts), loadPage('/alerts?limit=10', alerts)])
    await loadFixes()
  }
  async function loadFixes(only?: Num): Promise<void> {
    const fresh = await all<Fix>('/fixes' + query({ unit: only }))
    for (const f of fresh) if (f.at >= (fixes.get(f.unit)?.at ?? 0)) fixes.set(f.unit, f)
    saveSoon()
  }
  /** Fills in what no event has told of a conference. */
  async function loadConference(id: ID): Promise<void> {
    const { conference, attendees } = await get<ConferenceInfo>(`/conferences/${id}`)
    const own = attendees.find((a) => a.unit === unit)
    if (!conferences.has(id)) conferences.set(id, conference)
    if (own && !attendance.has(id)) attendance.set(id, own)
    saveSoon()
  }
  let groupLoads = 0
  /** Reloads the user's groups. Returns false if a later load has superseded this one. */
  async function loadGroups(): Promise<boolean> {
    const [thisLoad, generationAtStart] = [++groupLoads, loadGeneration]
    const fresh = new Map((await all<Group>('/groups')).map((g) => [g.number, g]))
    if (thisLoad !== groupLoads || generationAtStart !== loadGeneration) return false
    for (const [n, g] of fresh) groups.set(n, g)
    for (const n of [...groups.keys()]) if (!fresh.has(n)) loseGroup(n)
    saveSoon()
    return true
  }
  /** Counts full loads and clears, so that a load can tell that it has been superseded. */
  let loadGeneration = 0
  async function load(): Promise<void> {
    const thisLoad = ++loadGeneration
    const loadAll = async <T>(path: string, key: (v: T) => Num, into: Map<Num, T>) => {
      for (const v of await all<T>(path)) into.set(key(v), v)
    }
    // Orders, alerts and messages are requested first, then the lists that talking needs.
    const results = await Promise.allSettled([
      ...loadRecent(), loadAll<Group>('/groups', (g) => g.number, groups), loadPage('/bursts' + query({ limit: INITIAL_LIMIT }), bursts),
      loadPage('/conferences?limit=100', conferences), loadAll<Fix>('/fixes', (f) => f.unit, fixes),
    ])
    if (thisLoad !== loadGeneration) return
    // The first four are essential: orders, alerts, messages and groups.
    loaded.value ||= results.slice(0, 4).every((r) => r.status === 'fulfilled')
    sequencer.ready().apply.forEach(apply)
    saveSoon()
    // On a thin link a list may run into its time limit.
    if (results.some((r) => r.status === 'rejected' && r.reason instanceof WireError && r.reason.transient)) {
      setTimeout(() => { if (thisLoad === loadGeneration) void load() }, RETRY_MS)
    }
  }

  /** Warnings are few, so they are reloaded on every connect, without waiting for the events of a long outage. */
  async function loadNotices(): Promise<void> {
    try { await refresh(notices, () => all<OwnNotice>('/me/notices')) } catch (err) {
      if (err instanceof WireError && err.transient) setTimeout(() => { if (link.up) void loadNotices() }, RETRY_MS)
    }
    if (user) saveNow(); else notices.clear()
  }

  link.on('welcome', (m) => {
    const [site, status] = [m.site as SiteInfo | undefined, m.person_status as PersonStatus | undefined]
    ownSite.value = { name: site?.name ?? '', teamHidden: !!site?.team_hidden }
    if (status) statuses.set(status.unit, status); else statuses.clear()
    incarnation.value = site?.incarnation ?? 0
    dropped.value = { alerts: [], messages: [] } // restored.ts has just read it if `incarnation` changed
    since.value ||= Number(m.time ?? Date.now())
    updateExercise(site, Number(m.time ?? 0))
    sitesAsked.clear()
    void loadNotices()
    if (loaded.value) return
    sequencer.begin(Number(m.seq ?? 0))
    void load()
  })
  // The site can't resume the events where this phone left off, so everything is loaded again.
  link.on('error', (m) => {
    if (m.error?.reason !== 'events_trimmed' && m.error?.reason !== 'events_ahead') return
    if (loaded.value) dropped.value = { alerts: [...alerts.values()], messages: [...messages.values()] }
    clear()
    link.start(after)
  })
  link.on('status', (m) => {
    recording.value = !((m.status ?? m) as unknown as Status).degraded?.some((d) => NO_RECORDING.includes(d))
  })
  link.on('event', (m) => { sequencer.take(m as unknown as Event).apply.forEach(apply) })
  link.on('ping', (m) => sequencer.skipTo(Number(m.seq)))
  /** The sequence number after which events resume, or -1 if nothing is loaded. */
  const after = (): number => (loaded.value ? sequencer.seq : -1)

  function clear(): void {
    for (const t of Object.values(tables)) t.clear()
    inbox.value = notAsked()
    loaded.value = false
    loadGeneration++
  }

  // ——— local storage ———
  let saveTimer: ReturnType<typeof setTimeout> | undefined
  function saveSoon(): void { saveTimer ??= setTimeout(() => { saveTimer = undefined; saveNow() }, SAVE_MS) }
  /** Used for warnings: the server sends no SMS once the phone has one, so it must survive the page's end. */
  function saveNow(): void { void save().catch(() => undefined) }
  // A hidden page may be ended before its timer fires.
  document.addEventListener('visibilitychange', () => { if (saveTimer && document.visibilityState === 'hidden') saveNow() })
  /** Open orders and alerts, and urgent or personal messages that wait, stay however much follows them. */
  function mustStay(kind: string, id: ID): boolean {
    if (kind === 'alert') return alerts.get(id)?.state !== 'cleared'
    if (kind === 'own_matter') return matters.get(id)?.state !== 'ended'
    if (kind === 'roll_call') {
      const r = orders.get(id)
      // An ended order may still be unconfirmed.
      return !!r?.order && (!r.end || stands(r, now.value) || now.value - hereSince(r.start, r.came) < STANDS_MS)
    }
    const m = messages.get(id)
    if (!m || m.from === unit) return false
    if (inbox.value.items.some((x) => x.id === id && x.waits)) return true
    const urgentOrPersonal = m.precedence !== 'routine' || !!m.sign || m.to.includes(unit)
    const enough = m.sign ? ['signed'] : ['read', 'signed']
    return urgentOrPersonal && now.value - hereSince(m.at, m.came) < STANDS_MS
      && !enough.includes(receipts.get(m.id)?.state ?? '')
  }
  async function save(): Promise<void> {
    if (!loaded.value || !user) return
    for (const [kind, max] of Object.entries(KEEP)) trim(tables[kind], max, (key) => mustStay(kind, String(key)))
    const saved: Saved = {
      user, seq: sequencer.seq, incarnation: nodes.incarnation, since: since.value, heard: [...heard].slice(-300),
      exercise: exercise.value, ended: exerciseEndedAt.value, site: ownSite.value, inbox: inbox.value,
      tables: Object.fromEntries(Object.entries(tables).map(([kind, t]) => [kind, [...t]])),
    }
    await storage.write(STORAGE_KEY, saved)
  }
  /** Restores the state that was saved for this user. */
  async function open(name: string, number: Num, earlier: Num[] = []): Promise<void> {
    const renumbered = user === name && unit !== number
    ;[unit, formerly] = [number, earlier]
    if (renumbered) { adoptFormer(); void loadSaid() }
    if (user === name) return
    user = name
    since.value = 0
    const saved = await storage.read<Saved>(STORAGE_KEY).catch(() => undefined)
    if (saved?.user !== name || loaded.value) return
    for (const [kind, rows] of Object.entries(saved.tables)) for (const [k, v] of rows) tables[kind]?.set(k, v)
    for (const id of saved.heard) heard.add(id)
    since.value = saved.since
    inbox.value = saved.inbox ?? notAsked()
    if (!link.up && saved.site) ownSite.value = saved.site
    if (!link.up) [exercise.value, exerciseEndedAt.value] = [saved.exercise ?? '', saved.ended ?? 0]
    nodes.incarnation ||= saved.incarnation
    incarnation.value ||= saved.incarnation
    sequencer.begin(saved.seq)
    sequencer.ready()
    loaded.value = true
  }
  /** A phone that was revoked may be in a stranger's hands, so it keeps nothing of the site. */
  async function wipe(): Promise<void> {
    clear()
    heard.clear()
    dropped.value = { alerts: [], messages: [] }
    user = ''
    await storage.write(STORAGE_KEY, undefined).catch(() => undefined)
  }
  function hear(id: ID): void { heard.add(id); saveSoon() }

  /** Conference groups are left out of the list of talk groups. */
  const conferenceGroups = computed(() =>
    new Set([...conferences.values(), ...attendance.values()].map((c) => c.group)))
  const list = computed(() => [...groups.values()].filter((g) => !conferenceGroups.value.has(g.number)).sort((a, b) => a.number - b.number))
  function nameOf(n: Num | undefined): string {
    if (!n) return ''
    if (!groups.has(n)) needUnit(n)
    return groups.get(n)?.name ?? labelOf(units.get(n)) ?? formerGroups.get(n) ?? String(n)
  }

  const sitesAsked = shallowReactive(new Set<number>())
  async function loadSiteName(site: number): Promise<void> {
    sitesAsked.add(site)
    const answer = await get<SiteName>(`/sites/${site}/name`).catch(() => undefined) // the next link asks again
    if (answer?.name && user) { siteNames.set(site, answer.name); saveSoon() }
  }
  watchEffect(() => {
    for (const from of [...[...alerts.values()].map((a) => a.unit), ...[...messages.values()].map((m) => m.from)]) {
      needUnit(from) // it may be read without a link
      const site = otherSite(from, unit)
      if (site && unit && !siteNames.has(site) && !sitesAsked.has(site)) void loadSiteName(site)
    }
  })
  /** A sender's name at a moment, with their site unless it is ours. Every site has a 值班员 (duty officer). */
  function senderOf(from: Num | undefined, at = Infinity): string {
    const name = pastName(pastNames.get(from ?? 0), at) ?? nameOf(from)
    const site = otherSite(from ?? 0, unit)
    if (!from || !site) return name
    return `${siteNames.get(site) ?? words.value.urgent.other_site} ${isDutyRoom(from) ? words.value.chat.duty_room : name}`
  }

  return {
    groups, units, fixes, messages, alerts, orders, notices, bursts, receipts, heard, since, joinedAt, loaded, exercise, list,
    conferences, conferenceGroups, attendance, calls, statuses, formerGroups, came, siteNames, site: ownSite,
    matters, pastNames, saveSoon, inbox, loadInbox, loadCallers, loadFixes, loadConference,
    recording, incarnation, dropped, watch, open, save, after, hear, nameOf, senderOf, exerciseOver, wipe, loadGroups, loadSaid,
  }
})

/** Drops the oldest entries beyond `max`. The name of the time field differs by kind. */
function trim(table: Map<string | number, unknown>, max: number, mustStay: (key: string | number) => boolean): void {
  if (table.size <= max) return
  const at = (v: unknown) => { const o = v as { at?: number; start?: number; raised?: number }; return o.at ?? o.start ?? o.raised ?? 0 }
  for (const [k] of [...table].sort((a, b) => at(a[1]) - at(b[1])).slice(0, table.size - max)) {
    if (!mustStay(k)) table.delete(k)
  }
}
