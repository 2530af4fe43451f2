import { defineStore } from 'pinia'
import { computed, ref, shallowReactive, watchEffect } from 'vue'
import { STANDS_MS } from '../groups/orders'
import { Resume } from '../record/resume'
import { useLink } from '../session/link'
import { dropAllClears, refresh } from '../warnings/own'
import { WireError, all, get, query } from '../wire/http'
import { nodes } from '../wire/nodes'
import type {
  Alert, Burst, Conference, Event, Fix, Group, ID, List, Message, Num, OwnNotice, Receipt, RollCall, Site, SiteInfo,
  SiteName, Unit,
} from '../wire/types'
import { otherSite } from './origin'
import { note } from './outbox/shelf'
import { words } from './words'

/** What a phone keeps of each kind, the newest. */
const KEEP = { message: 200, burst: 100, roll_call: 50, alert: 50 }
const FIRST = 60
const SAVE_MS = 3000
const LOAD_AGAIN_MS = 10000
const NOTE = 'feed'
interface Saved {
  user: string; seq: number; incarnation: number; tables: Record<string, [string | number, unknown][]>; heard: ID[]
  since: number; exercise?: string; ended?: number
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
  const notices = shallowReactive(new Map<ID, OwnNotice>())
  /** This phone's own, by message. */
  const receipts = shallowReactive(new Map<ID, Receipt>())
  /** Speech that was heard here, live or later, and messages that were read. */
  const heard = shallowReactive(new Set<ID>())
  /** When this phone first had a link, by the server's clock. It hasn't missed anything older. */
  const since = ref(0)
  const loaded = ref(false)
  /** The exercise that goes on at the site. */
  const exercise = ref('')
  /** When the site's last exercise ended. The next one may have the same name. */
  const ended = ref(0)
  const siteNames = shallowReactive(new Map<number, string>())
  const resume = new Resume()
  const tables = {
    group: groups, unit: units, fix: fixes, message: messages, alert: alerts, roll_call: orders, burst: bursts, conference: conferences, receipt: receipts,
    own_notice: notices, site_name: siteNames,
  } as Record<string, Map<string | number, unknown>>
  const numbered = ['group', 'unit', 'fix']
  const watchers: ((ev: Event) => void)[] = []
  const watch = (f: (ev: Event) => void): void => { watchers.push(f) }
  let user = ''
  let unit = 0

  function takeSite(site: Site | SiteInfo | undefined, at: number): void {
    const name = site?.exercise ?? ''
    if (exercise.value && !name) ended.value = Math.max(ended.value, at)
    exercise.value = name
    saveSoon()
  }
  /** Whether a thing belongs to an exercise of this site that has ended. The end of another site's isn't known. */
  const exerciseOver = (x: { exercise?: string; at: number; from?: Num }): boolean =>
    !!x.exercise && !otherSite(x.from ?? 0, unit) && (x.exercise !== exercise.value || x.at < ended.value)

  function apply(ev: Event): void {
    if (ev.type === 'site') takeSite(ev.data, ev.at)
    const table = tables[ev.type]
    if (ev.type === 'report' || ev.type === 'member') for (const w of watchers) w(ev) // these aren't kept here
    if (!table) return
    const key = numbered.includes(ev.type) ? Number(ev.key) : ev.key
    const overtakes = ev.type === 'own_notice' && !!ev.data && dropAllClears(notices, ev.data)
    if (ev.type === 'receipt') take(ev.data)
    else if (ev.gone) table.delete(key)
    else if (ev.data) table.set(key, ev.data)
    for (const w of watchers) w(ev)
    if (ev.type === 'own_notice') saveNow(); else saveSoon()
    if (overtakes) void loadNotices()
  }
  const take = (r?: Receipt): void => { if (r?.recipient === unit) receipts.set(r.message, r) }

  async function settle(step: { apply: Event[]; gap?: number }): Promise<void> {
    step.apply.forEach(apply)
    while (step.gap !== undefined) {
      try {
        const items = (await get<List<Event>>('/events' + query({ after: step.gap, limit: 500 }))).items ?? []
        step = resume.fill(items, items.length < 500)
      } catch { setTimeout(() => void settle(resume.ready()), 1000); return }
      step.apply.forEach(apply)
    }
  }

  async function page<T extends { id: ID }>(path: string, into: Map<ID, T>): Promise<void> {
    const reply = await get<List<T> & { receipts?: Receipt[] }>(path)
    for (const v of reply.items ?? []) into.set(v.id, v)
    reply.receipts?.forEach(take)
  }
  const said = (): Promise<void>[] => [
    page('/roll-calls' + query({ from: Date.now() - STANDS_MS, limit: FIRST }), orders), page('/alerts?open=1', alerts),
    page('/messages' + query({ limit: FIRST, receipts: 1 }), messages),
  ]
  /** Reads what was said in a group before this phone's user joined it. */
  const loadSaid = () => Promise.allSettled(said()).then(saveSoon)
  let groupLoads = 0
  /** Reads the user's groups anew. It returns false if a later reading has overtaken this one. */
  async function loadGroups(): Promise<boolean> {
    const [mine, life] = [++groupLoads, loads]
    const fresh = new Map((await all<Group>('/groups')).map((g) => [g.number, g]))
    if (mine !== groupLoads || life !== loads) return false
    for (const n of [...groups.keys()]) if (!fresh.has(n)) groups.delete(n)
    for (const [n, g] of fresh) groups.set(n, g)
    saveSoon()
    return true
  }
  let loads = 0
  async function load(): Promise<void> {
    const mine = ++loads
    const list = async <T>(path: string, key: (v: T) => Num, into: Map<Num, T>) => { for (const v of await all<T>(path)) into.set(key(v), v) }
    // First what fills the screen, then what talking needs.
    const done = await Promise.allSettled([
      ...said(), list<Group>('/groups', (g) => g.number, groups), page('/bursts' + query({ limit: FIRST }), bursts),
      page('/conferences?limit=100', conferences), list<Fix>('/fixes', (f) => f.unit, fixes), list<Unit>('/units', (u) => u.number, units),
    ])
    if (mine !== loads) return
    loaded.value ||= done.slice(0, 4).every((r) => r.status === 'fulfilled')
    await settle(resume.ready())
    saveSoon()
    // On a thin link a list may run into its time limit.
    if (done.some((r) => r.status === 'rejected' && r.reason instanceof WireError && r.reason.transient)) {
      setTimeout(() => { if (mine === loads) void load() }, LOAD_AGAIN_MS)
    }
  }

  /** Warnings are few, so they are read with every link and don't wait for the events of a long outage. */
  async function loadNotices(): Promise<void> {
    try { await refresh(notices, () => all<OwnNotice>('/me/notices')) } catch (err) {
      if (err instanceof WireError && err.transient) setTimeout(() => { if (link.up) void loadNotices() }, LOAD_AGAIN_MS)
    }
    if (user) saveNow(); else notices.clear()
  }

  link.on('welcome', (m) => {
    since.value ||= Number(m.time ?? Date.now())
    takeSite(m.site as SiteInfo | undefined, Number(m.time ?? 0))
    sitesAsked.clear()
    void loadNotices()
    if (loaded.value) return
    resume.begin(Number(m.seq ?? 0))
    void load()
  })
  link.on('error', (m) => {
    if (m.error?.reason !== 'events_trimmed' && m.error?.reason !== 'events_ahead') return
    clear()
    link.start(after)
  })
  link.on('event', (m) => { void settle(resume.take(m as unknown as Event)) })
  const after = (): number => (loaded.value ? resume.seq : -1)

  function clear(): void {
    for (const t of Object.values(tables)) t.clear()
    loaded.value = false
    loads++
  }

  // ——— on the phone ———
  let saving: ReturnType<typeof setTimeout> | undefined
  function saveSoon(): void { saving ??= setTimeout(() => { saving = undefined; saveNow() }, SAVE_MS) }
  /** For a warning: the server sends no text once the phone has it, so it must outlast the page. */
  function saveNow(): void { void save().catch(() => undefined) }
  // A hidden page may be ended before its timer fires.
  document.addEventListener('visibilitychange', () => { if (saving && document.visibilityState === 'hidden') saveNow() })
  async function save(): Promise<void> {
    if (!loaded.value || !user) return
    for (const [kind, most] of Object.entries(KEEP)) trim(tables[kind], most)
    const kept: Saved = {
      user, seq: resume.seq, incarnation: nodes.incarnation, since: since.value, heard: [...heard].slice(-300),
      exercise: exercise.value, ended: ended.value,
      tables: Object.fromEntries(Object.entries(tables).map(([kind, t]) => [kind, [...t]])),
    }
    await note.write(NOTE, kept)
  }
  /** Shows what this user's phone knew last. */
  async function open(name: string, number: Num): Promise<void> {
    if (user === name) return
    ;[user, unit] = [name, number]
    since.value = 0
    const kept = await note.read<Saved>(NOTE).catch(() => undefined)
    if (kept?.user !== name || loaded.value) return
    for (const [kind, rows] of Object.entries(kept.tables)) for (const [k, v] of rows) tables[kind]?.set(k, v)
    for (const id of kept.heard) heard.add(id)
    since.value = kept.since
    if (!link.up) [exercise.value, ended.value] = [kept.exercise ?? '', kept.ended ?? 0]
    nodes.incarnation ||= kept.incarnation
    resume.begin(kept.seq)
    resume.ready()
    loaded.value = true
  }
  /** A phone that was revoked may be in a stranger's hands, so it keeps nothing of the site. */
  async function wipe(): Promise<void> {
    clear()
    heard.clear()
    user = ''
    await note.write(NOTE, undefined).catch(() => undefined)
  }
  function hear(id: ID): void { heard.add(id); saveSoon() }

  /** Groups in which a conference is held are no talk groups. */
  const halls = computed(() => new Set([...conferences.values()].map((c) => c.group)))
  const list = computed(() => [...groups.values()].filter((g) => !halls.value.has(g.number)).sort((a, b) => a.number - b.number))
  const nameOf = (n: Num | undefined): string => (n ? groups.get(n)?.name ?? units.get(n)?.name ?? String(n) : '')

  const sitesAsked = shallowReactive(new Set<number>())
  async function loadSiteName(site: number): Promise<void> {
    sitesAsked.add(site)
    const answer = await get<SiteName>(`/sites/${site}/name`).catch(() => undefined) // the next link asks again
    if (answer?.name && user) { siteNames.set(site, answer.name); saveSoon() }
  }
  watchEffect(() => {
    for (const from of [...[...alerts.values()].map((a) => a.unit), ...[...messages.values()].map((m) => m.from)]) {
      const site = otherSite(from, unit)
      if (site && unit && !siteNames.has(site) && !sitesAsked.has(site)) void loadSiteName(site)
    }
  })
  /** A sender's name, with their site unless it is ours. Every site has a 值班员. */
  function senderOf(from: Num | undefined): string {
    const site = otherSite(from ?? 0, unit)
    return site ? `${siteNames.get(site) ?? words.value.urgent.other_site} ${nameOf(from)}` : nameOf(from)
  }

  return {
    groups, units, fixes, messages, alerts, orders, notices, bursts, receipts, heard, since, loaded, exercise, list,
    watch, open, save, after, hear, nameOf, senderOf, exerciseOver, wipe, loadGroups, loadSaid,
  }
})

/** Drops the oldest. Objects of these kinds come with the time at which they began. */
function trim(table: Map<string | number, unknown>, most: number): void {
  if (table.size <= most) return
  const at = (v: unknown) => { const o = v as { at?: number; start?: number; raised?: number }; return o.at ?? o.start ?? o.raised ?? 0 }
  for (const [k] of [...table].sort((a, b) => at(a[1]) - at(b[1])).slice(0, table.size - most)) table.delete(k)
}
