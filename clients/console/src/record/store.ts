import { defineStore } from 'pinia'
import { computed, reactive, ref, shallowReactive, toRaw } from 'vue'
import { all, get, query } from '../wire/http'
import type {
  Alert, Attendee, Burst, CallRecord, Carriage, Conference, Content, Edits, FormerName, Event, Extension, Fix, Group, GroupRequest,
  Handover, ID, Layer, List, Lost, Member, Message, Minute, Num, Overlay, Patch, Person, Position, Receipt, RollCall,
  PastNames, PersonStatus, Site, SiteState, StoredMatter, Unit, User,
} from '../wire/types'
import { i18n } from '../i18n'
import { useSession } from '../session/store'
import { useLink } from '../session/link'
import { overtakingAlerts } from './behind'
import { DirectoryChanges } from './directory'
import { fullNumber, inBook, isAwayFrom, isDutyRoom, siteOf } from './find'
import { STANDS_MS, askInbox, isTakenAtDesk, waitingMessages, waitsForReader } from './inbox'
import { labelOf, pastName } from './label'
import { LOAD_AGAIN_MS, failures as runJobs, mayPass as isTransient, type Failure, type Job } from './jobs'
import { Resume } from './resume'

/** For how long a missed call can be returned. */
const CALL_BACK_MS = 7 * 24 * 3600e3
const KEEP_BURSTS = 600
const KEEP_MESSAGES = 2000
/**
 * A carriage is the progress of a message or burst towards another site. More of them are kept, because the
 * journal also shows those of older bursts.
 */
const KEEP_CARRIAGES = 5000

/** The site's durable objects: lists first, then every event in order. Changed objects are replaced. */
export const useRecord = defineStore('record', () => {
  const groups = shallowReactive(new Map<Num, Group>())
  const units = shallowReactive(new Map<Num, Unit>())
  const users = shallowReactive(new Map<string, User>())
  const extensions = shallowReactive(new Map<Num, Extension>())
  const positions = shallowReactive(new Map<Num, Position>())
  const members = shallowReactive(new Map<string, Member>())
  const patches = shallowReactive(new Map<string, Patch>())
  const alerts = shallowReactive(new Map<string, Alert>())
  const messages = shallowReactive(new Map<string, Message>())
  /** By message and recipient, since receipts matter only to the view of their message. */
  const receipts = reactive(new Map<ID, Map<Num, Receipt>>())
  const bursts = shallowReactive(new Map<string, Burst>())
  const calls = shallowReactive(new Map<string, CallRecord>())
  const rollcalls = shallowReactive(new Map<string, RollCall>())
  const conferences = shallowReactive(new Map<string, Conference>())
  /** The people in conferences, by conference and person, and the minutes. */
  const attendees = shallowReactive(new Map<string, Attendee>())
  const minutes = shallowReactive(new Map<string, Minute>())
  /** The last known locations of units. */
  const fixes = shallowReactive(new Map<Num, Fix>())
  /** What people say that they are doing. */
  const statuses = shallowReactive(new Map<Num, PersonStatus>())
  /** Map layers, drawn below the locations. */
  const layers = shallowReactive(new Map<string, Layer>())
  /** Sites that a person has declared lost, including those heard again since. */
  const lost = shallowReactive(new Map<number, Lost>())
  /** Files from other sites that are still arriving, by hash. */
  const contents = shallowReactive(new Map<string, Content>())
  /** Changes made here to groups of other sites. */
  const overlays = shallowReactive(new Map<Num, Overlay>())
  /** The other sites that share each group. */
  const shared = shallowReactive(new Map<Num, number[]>())
  /** Changes to our groups that other sites have requested. */
  const requests = shallowReactive(new Map<string, GroupRequest>())
  /** The progress of this site's messages and bursts towards other sites. */
  const carriages = shallowReactive(new Map<string, Carriage[]>())
  /** The unit of each user. Actions are recorded by user and shown with the person's name. */
  const people = shallowReactive(new Map<string, Num>())
  /** The names of other sites' users, as in "wang@3". They come with the matters that those users have dealt with. */
  const farNames = shallowReactive(new Map<string, string>())
  function learnNames({ far_names: names = {} }: Pick<StoredMatter, 'far_names'>): void {
    for (const [user, name] of Object.entries(names)) farNames.set(user, name)
  }
  const loaded = ref(false)
  /** Counts how often all lists were emptied, so that a page can read its own again. */
  const emptyings = ref(0)
  const failed = ref<unknown>()
  /** Puts events in order by their sequence numbers, and finds gaps. */
  const sequencer = new Resume()
  const directory = new DirectoryChanges(apply, () => units.size)
  const { behind, admit } = overtakingAlerts(alerts, (ev) => directory.take(ev))
  const watchers: ((ev: Event) => void)[] = []

  const pastNames = shallowReactive(new Map<Num, PastNames>())
  const tables: Record<string, Map<string | number, unknown>> = {
    group: groups, unit: units, user: users, extension: extensions, position: positions, member: members, patch: patches,
    alert: alerts, message: messages, burst: bursts, call: calls, roll_call: rollcalls, conference: conferences, attendee: attendees, minute: minutes,
    content: contents, overlay: overlays, request: requests, fix: fixes, layer: layers, lost,
    past_names: pastNames, person_status: statuses,
  }
  const keyedByNumber = new Set([
    'group', 'overlay', 'unit', 'extension', 'position', 'fix', 'lost', 'person_status', 'past_names',
  ])
  const keyOf = (type: string, key: string) => (keyedByNumber.has(type) ? Number(key) : key)

  /** The last names of groups and people that are gone. Records still refer to them. */
  const formerNames = shallowReactive(new Map<Num, string>())

  function apply(ev: Event): void {
    const ending = ev.type === 'group' && ev.gone && groups.get(Number(ev.key))
    if (ending) formerNames.set(ending.number, ending.name)
    const deleted = ev.type === 'unit' && ev.gone && units.get(Number(ev.key))
    if (deleted) formerNames.set(deleted.number, `${deleted.name}（已删除）`) // the server's mark
    const table = tables[ev.type]
    if (table) {
      const key = keyOf(ev.type, ev.key)
      if (ev.gone) table.delete(key)
      else if (ev.data) table.set(key, ev.data)
    }
    if (ev.type === 'matter' && ev.data) learnNames(ev.data)
    if (ev.type === 'receipt' && ev.data) storeReceipt(ev.data)
    if (ev.type === 'roll_call' && ev.data) markText(ev.data)
    if (ev.type === 'carriage' && ev.data) storeCarriage(ev.data)
    if (ev.type === 'group' && useSession().has('see_status')) loadEditsSoon()
    if (ev.type === 'position' && ev.data) followOwnPosition(ev.data)
    if (ev.type === 'user' && ev.key === useSession().name) void useSession().refresh()
    if (ev.type === 'unit' || ev.type === 'user') loadPeopleSoon()
    if (ev.type === 'site' && ev.data) followSite(ev.data)
    if (ev.type === 'burst') trim(bursts, KEEP_BURSTS)
    if (ev.type === 'message') {
      if (ev.gone) receipts.delete(ev.key)
      for (const id of trim(messages, KEEP_MESSAGES, mustStay)) receipts.delete(id)
    }
    for (const w of watchers) w(ev)
  }

  /** Another site's text comes before its order. The server then marks it without an event. */
  function markText(r: RollCall): void {
    const m = messages.get(r.message ?? '')
    if (m && r.order && !m.order) messages.set(m.id, { ...m, order: r.id })
  }

  /** No chatter pushes out a message that waits for a dispatcher, or for this user's signature. */
  function mustStay(m: Message): boolean {
    const { unit, position } = useSession()
    const hasToSign = (n: Num) => (n === unit || n === position?.number) && receipts.get(m.id)?.get(n)?.state !== 'signed'
    return waitsForReader(m) || (!!m.sign && !m.expired && !isTakenAtDesk(m) && m.to.some(hasToSign))
  }

  /** The event omits `exercise` if none is running. */
  function followSite(site: Site): void {
    const session = useSession()
    if (session.site) session.site = { ...session.site, name: site.name, exercise: site.exercise ?? '' }
  }

  function storeReceipt(r: Receipt): void {
    const known = receipts.get(r.message)
    if (known) known.set(r.recipient, r); else receipts.set(r.message, new Map([[r.recipient, r]]))
  }
  function storeCarriage(c: Carriage): void {
    const known = carriages.get(c.message) ?? []
    if (!c.wide && known.some((x) => x.site === c.site && isAhead(x, c))) return // an event has overtaken a list
    // A message to very many sites keeps only its latest entry: see delivery/WideCarriage.vue.
    if (c.wide || known[0]?.wide) carriages.set(c.message, [{ ...c, wide: true }])
    else carriages.set(c.message, [...known.filter((x) => x.site !== c.site), c].sort((a, b) => a.site - b.site))
    if (carriages.size > KEEP_CARRIAGES) carriages.delete(carriages.keys().next().value!)
  }

  function followOwnPosition(p: Position): void {
    const session = useSession()
    if (!session.me) return
    if (p.occupant && p.occupant === session.name) session.me.position = p
    else if (session.me.position?.number === p.number) session.me.position = undefined
  }

  /** Applies the events that are in order. If some are missing after number `gap`, it fetches them. */
  async function applyAndFillGaps(step: { apply: Event[]; gap?: number }): Promise<void> {
    for (const ev of step.apply) if (admit(ev)) directory.take(ev)
    while (step.gap !== undefined) {
      try {
        const page = await get<List<Event>>('/events' + query({ after: step.gap, limit: 500, provisional: 1 }))
        const items = page.items ?? []
        step = sequencer.fill(items, items.length < 500)
      } catch { setTimeout(() => void applyAndFillGaps(sequencer.ready()), 1000); return }
      for (const ev of step.apply) if (admit(ev)) directory.take(ev)
    }
  }

  const loadPeople = () => loadList<Person>('/people', (p) => people.set(p.user, p.unit)).catch(() => undefined)
  let peopleTimer: ReturnType<typeof setTimeout> | undefined
  /** Waits a moment, because new users often come by the hundred. */
  function loadPeopleSoon(): void { clearTimeout(peopleTimer); peopleTimer = setTimeout(() => void loadPeople(), 2000) }

  const loadList = async <T>(path: string, put: (v: T) => void, max?: number) => { for (const v of await all<T>(path, max)) put(v) }

  /** Numbers the loads, so that the result of an older one is ignored. */
  let loadGeneration = 0
  async function load(): Promise<void> {
    const thisLoad = ++loadGeneration
    failed.value = undefined
    const session = useSession()
    const admin = session.has('admin_objects') || session.has('admin_users')
    // A needed list must load. A refusable one may be denied, for example for lack of a right.
    const needed = (read: Job['read']): Job => ({ read, needed: true })
    const refusable = (read: Job['read']): Job => ({ read })
    // Browsers make six requests at a time, in this order: first what talking needs, large lists later.
    const jobs = [
      needed(() => loadList<Group>('/groups', (v) => groups.set(v.number, v))),
      needed(() => loadList<Patch>('/patches', (v) => patches.set(v.id, v))),
      needed(() => loadList<Position>('/positions', (v) => positions.set(v.number, v))),
      refusable(() => loadList<Conference>('/conferences?limit=1000', (v) => conferences.set(v.id, v))),
      refusable(() => loadList<Alert>('/alerts?open=1', (v) => alerts.set(v.id, v))),
      // Open and standing orders stay, however many there are.
      refusable(() => loadList<RollCall>('/roll-calls?current=1&limit=1000', (v) => rollcalls.set(v.id, v))),
      refusable(() => loadList<RollCall>('/roll-calls' + query({ from: Date.now() - STANDS_MS, limit: 200 }), (v) => rollcalls.set(v.id, v), 200)),
      refusable(loadOwnMessages),
      // A call for help stays on the screen until somebody reads it, however many messages came since.
      refusable(() => loadList<Message>('/messages?unread_texts=1&limit=1000', keepingNewer())),
      refusable(() => loadBursts({ limit: 200 }, 200)),
      refusable(() => loadList<CallRecord>('/calls/log?limit=200', (v) => calls.set(v.id, v), 200)),
      // A missed caller stays listed, however many calls came since.
      refusable(() => loadList<CallRecord>('/calls/log' + query({ unreturned: 1, from: Date.now() - CALL_BACK_MS, limit: 1000 }),
        (v) => calls.set(v.id, v))),
      refusable(() => loadList<RollCall>('/roll-calls?limit=20', (v) => rollcalls.set(v.id, v), 20)),
      refusable(() => loadList<Content>('/contents', (v) => contents.set(v.hash, v))),
      refusable(() => loadList<FormerName>('/former-names', (v) => formerNames.set(v.number, v.name))),
      refusable(() => loadList<PastNames>('/past-names', (v) => pastNames.set(v.unit, v))),
      refusable(() => loadList<Layer>('/layers', (v) => layers.set(v.id, v))),
      needed(() => loadList<Unit>('/units', (v) => units.set(v.number, v))),
      refusable(() => loadList<Fix>('/fixes', (v) => fixes.set(v.unit, v))),
    ]
    const jobsRunning = runJobs(jobs)
    const optional: Promise<void>[] = admin ? [
      loadList<User>('/users', (v) => users.set(v.name, v)), loadList<Extension>('/extensions', (v) => extensions.set(v.unit, v)),
    ] : []
    optional.push(loadList<PersonStatus>('/person-statuses', (v) => statuses.set(v.unit, v)))
    if (session.has('talk_anywhere')) optional.push(loadList('/matters?limit=100', learnNames, 100)) // for the duty log
    if (session.has('see_status')) optional.push(loadEdits(), loadList<SiteState>('/sites', (s) => { if (s.lost) lost.set(s.site, s.lost) }))
    const [failedJobs] = await Promise.all([jobsRunning, Promise.allSettled([loadPeople(), ...optional])])
    if (thisLoad !== loadGeneration) return
    finishLoad(thisLoad, failedJobs)
    await applyAndFillGaps(sequencer.ready())
  }

  /** Retries the lists that failed transiently. `loaded` stays false until no list is missing. */
  function finishLoad(thisLoad: number, failedJobs: Failure[]): void {
    if (thisLoad !== loadGeneration) return
    failed.value = failedJobs[0]?.error
    loaded.value = !failedJobs.length
    if (!failedJobs.some(isTransient)) return
    const retry = async () => { if (thisLoad === loadGeneration) finishLoad(thisLoad, await runJobs(failedJobs.map((f) => f.job))) }
    setTimeout(() => void retry(), LOAD_AGAIN_MS)
  }

  let editsTimer: ReturnType<typeof setTimeout> | undefined
  /** The sites that share a group have no event of their own, so any change of a group reloads them. */
  function loadEditsSoon(): void { clearTimeout(editsTimer); editsTimer = setTimeout(() => void loadEdits().catch(() => undefined), 1000) }
  async function loadEdits(): Promise<void> {
    const e = await get<Edits>('/groups/edits')
    shared.clear()
    for (const s of e.shared ?? []) shared.set(s.group, s.sites)
    for (const o of e.overlays) overlays.set(o.group, o)
    for (const r of e.requests) requests.set(`${r.group}/${r.site}`, r)
  }
  /** A count needs only numbers, which spares far sites from sending their people's names. */
  type MemberDetail = 'names' | 'numbers'
  async function loadMembers(group: Num, detail: MemberDetail = 'names'): Promise<void> {
    const path = `/groups/${group}/members${detail === 'numbers' ? '?numbers=1' : ''}`
    await loadList<Member>(path, (m) => members.set(`${m.group}/${m.unit}`, m))
  }
  const groupsWithMembers = new Map<Num, MemberDetail>()
  /** Loads a group's members once. Later changes arrive as events. */
  async function needMembers(group: Num, detail: MemberDetail = 'names'): Promise<void> {
    const loaded = groupsWithMembers.get(group)
    if (loaded === 'names' || loaded === detail) return
    groupsWithMembers.set(group, detail)
    try { await loadMembers(group, detail) } catch { groupsWithMembers.delete(group) }
  }
  /** A far site's member goes by number until somebody here looks for people. */
  const unnamed = computed(() => [...units.values()].filter((u) => u.name === String(u.number) && !u.revision))
  let fetchingNames = false
  /** Any search makes the server fetch the names. */
  async function needNames(): Promise<void> {
    if (!unnamed.value.length || fetchingNames) return
    fetchingNames = true
    try { await get(`/units?limit=1&q=${unnamed.value[0].number}`) } catch { /* The numbers stay. */ } finally { fetchingNames = false }
  }
  /** Reads a list page by page, newest first, up to max, with the receipts and carriages of its items. */
  async function readPages<T>(path: string, q: Parameters<typeof query>[0], max: number, keep: (v: T) => void): Promise<T[]> {
    const got: T[] = []
    let cursor: string | undefined
    do {
      const page = await get<List<T> & { receipts?: Receipt[]; carriages?: Carriage[] }>(path + query({ ...q, cursor }))
      for (const r of page.receipts ?? []) storeReceipt(r)
      for (const c of page.carriages ?? []) storeCarriage(c)
      for (const v of page.items ?? []) { got.push(v); keep(v) }
      cursor = page.next
    } while (cursor && got.length < max)
    return got
  }
  /** Returns what stores a list's messages. It keeps those that an event changes meanwhile, since the list may be older. */
  function keepingNewer(): (m: Message) => void {
    const before = new Map(messages)
    return (m) => { if (messages.get(m.id) === before.get(m.id)) messages.set(m.id, m) }
  }
  const loadMessages = (
    q: { to?: Num; from?: Num; before?: string; q?: string; limit: number },
    max: number,
  ): Promise<Message[]> =>
    readPages<Message>('/messages', { ...q, receipts: 1 }, max, keepingNewer())
  /** Loads the latest messages, and the older ones that wait for this user or their position. */
  async function loadOwnMessages(): Promise<void> {
    const [open] = await Promise.all([askInbox(), loadMessages({ limit: 200 }, 200)])
    for (const m of waitingMessages(open).filter(({ id }) => !messages.has(id))) {
      if (m.sign) await loadReceipts(m.id) // it may have been read, and then mustn't sound
      if (!messages.has(m.id)) messages.set(m.id, m)
    }
  }
  const loadBursts = (q: { group?: Num; talker?: Num; from?: number; to?: number; before?: string; limit: number }, max: number): Promise<Burst[]> =>
    readPages<Burst>('/bursts', { ...q, carriages: 1 }, max, (b) => { if (!q.from) bursts.set(b.id, b) })
  async function loadReceipts(message: string): Promise<void> {
    await loadList<Receipt>(`/messages/${message}/receipts`, storeReceipt)
  }

  function connect(): void {
    const link = useLink()
    link.on('welcome', (m) => {
      if (loaded.value) return
      if (loadGeneration) clear() // a load failed in part, and its lists may be outdated
      sequencer.begin(Number(m.seq ?? 0))
      void load()
    })
    // The server has deleted the missing events, or was restored from a backup. Everything is loaded again.
    link.on('error', (m) => {
      const reason = m.error?.reason
      if (reason !== 'events_trimmed' && reason !== 'events_ahead') return
      clear() // the lists don't contain deletions
      link.start(after)
    })
    link.on('event', (m) => { void applyAndFillGaps(sequencer.take(m as unknown as Event)) })
  }
  /** The sequence number after which events resume, or -1 if nothing is loaded. */
  const after = () => (loaded.value ? sequencer.seq : -1)
  const watch = (f: (ev: Event) => void) => { watchers.push(f) }

  function clear(): void {
    for (const t of [...Object.values(tables), people, farNames, receipts, carriages, shared, groupsWithMembers]) t.clear()
    directory.clear()
    loaded.value = false
    emptyings.value++
    loadGeneration++
  }

  /** The groups of conferences aren't talk groups. */
  const conferenceGroups = computed(() => new Set([...conferences.values()].map((c) => c.group)))
  const groupList = computed(() => [...groups.values()].filter((g) => !conferenceGroups.value.has(g.number)).sort((a, b) => a.number - b.number))
  /** The roll-calls and orders whose whole list this person may see, not only their own entry. */
  const watched = computed(() => {
    const s = useSession()
    return s.has('talk_anywhere') || s.has('admit_call') || s.has('replay_all') ? [...rollcalls.values()] : []
  })
  const sortedUnits = computed(() => [...units.values()].sort((a, b) => a.number - b.number))
  /** The units that this site keeps. A township's members of shared groups are often the same people again. */
  const ownUnits = computed(() => {
    const here = useSession().site?.number
    return sortedUnits.value.filter((u) => !isAwayFrom(here, u.number))
  })
  /** This site's units, and then those of other sites. */
  const everybody = computed(() => {
    const here = useSession().site?.number
    return ownUnits.value.concat(sortedUnits.value.filter((u) => isAwayFrom(here, u.number)))
  })
  /** Units that can be called. The address book has more people. */
  const unitList = computed(() => everybody.value.filter((u) => !inBook(u.number)))
  /** The units that a field offers: also those only in the address `book`, or only this site's `own`. */
  const offeredUnits = ({ book, own }: { book?: boolean; own?: boolean }): Unit[] =>
    (own ? ownUnits : everybody).value.filter((u) => book || !inBook(u.number))
  const positionList = computed(() => [...positions.values()].sort((a, b) => a.number - b.number))

  /** The names of other sites. The store of sites fills it. */
  const siteNames = reactive(new Map<number, string>())
  const dutyRoomName = (n: Num) =>
    (isDutyRoom(n) && siteNames.has(siteOf(n)) ? i18n.global.t('sites.duty_room', { site: siteNames.get(siteOf(n)) }) : undefined)
  /** The name for any number: a group, unit, position or duty room. */
  function nameOf(n: Num | undefined): string {
    if (!n) return ''
    return groups.get(n)?.name ?? labelOf(units.get(currentNumber(n)) ?? units.get(n))
      ?? positions.get(n)?.name ?? formerNames.get(n) ?? dutyRoomName(n) ?? String(n)
  }
  /** The name that a number had at a moment. Records of the past use this. */
  const nameAt = (n: Num | undefined, at: number): string =>
    pastName(pastNames.get(currentNumber(n ?? 0)), at) ?? nameOf(n)
  const personAt = (user: string | undefined, at: number): string =>
    pastName(pastNames.get(people.get(user ?? '') ?? 0), at) ?? personOf(user)
  /** nameOf for thousands of units at once. It depends on the tables as a whole, not on each entry. */
  function naming(): (n: Num) => string {
    // Reading `size` makes Vue track each table. toRaw keeps it from tracking every look-up.
    const [g, u, p] = [groups, units, positions].map((kind) => (kind.size, toRaw(kind) as Map<Num, { name: string }>))
    return (n) => g.get(n)?.name ?? labelOf(u.get(n)) ?? p.get(n)?.name ?? String(n)
  }
  /** Names another site's user. Without a told name, only a phone's log-in, such as phone.305, tells whose it is. */
  function userAt(site: number, user: string): string {
    const local = /^phone\.(\d+)$/.exec(user)?.[1]
    return farNames.get(`${user}@${site}`) ?? ((local && units.get(fullNumber(local, site) ?? 0)?.name) || user)
  }
  function siteNameOf(site: number): string {
    const own = useSession().site
    return site === own?.number ? own.name : siteNames.get(site) ?? `#${site}`
  }
  /** The name of a number's site, or '' if the number is ours. */
  const homeOf = (n: Num): string => (isAwayFrom(useSession().site?.number, n) ? siteNameOf(siteOf(n)) : '')
  function farPersonOf(user: string, site: number): string {
    const name = siteNameOf(site)
    return user === 'system' ? name : i18n.global.t('alerts.person_of', { person: userAt(site, user), site: name })
  }
  /** A user's full name, with their site if that is another one. A field terminal acts as "@" and its number. */
  function personOf(user = ''): string {
    const far = /^(.+)@(\d+)$/.exec(user)
    if (far && !units.has(Number(far[2]))) return farPersonOf(far[1], Number(far[2])) // a unit's number names no site
    if (user === 'system') return i18n.global.t('warnings.system')
    return labelOf(units.get(user.startsWith('@') ? Number(user.slice(1)) : people.get(user) ?? 0)) ?? user
  }
  /** Names a notice's issuer. Another site's log-in means nothing here, so without a name the site stands alone. */
  function issuerOf(by: string): string {
    const [, user, site] = /^(.*)@(\d{1,4})$/.exec(by) ?? []
    return site && userAt(Number(site), user) === user ? siteNameOf(Number(site)) : personOf(by)
  }
  /** The entry into which a unit was merged, or the number itself. */
  function currentNumber(n: Num): Num {
    const into = units.get(n)?.into
    return into ? currentNumber(into) : n
  }
  /** Whether a unit is revoked or deleted. */
  const isGone = (n: Num): boolean => (units.has(n) ? !!units.get(n)?.revoked : formerNames.has(n))
  const patchOf = (group: Num): Patch | undefined => [...patches.values()].find((p) => p.groups.includes(group))

  return {
    statuses, siteNames,
    groups, units, users, extensions, positions, members, patches, alerts, messages, receipts, bursts, calls, rollcalls, conferences, attendees, minutes,
    contents, carriages, overlays, requests, shared, loaded, emptyings, failed, behind, groupList, watched, currentNumber, isGone,
    everybody, unitList, positionList, connect, after, watch, clear, load, personOf, people, fixes, layers, lost, loadBursts,
    loadMembers, needMembers, needNames, unnamed, userAt, learnNames, ownUnits, homeOf, issuerOf,
    loadMessages, loadOwnMessages, loadReceipts, nameOf, nameAt, personAt, pastNames, naming, patchOf, offeredUnits,
  }
})

const isAhead = (known: Carriage, other: Carriage): boolean =>
  other.state === 'waiting' && known.state !== 'waiting' && known.at >= other.at

/** Deletes the oldest entries above the limit, except those that must stay, and returns their keys. */
function trim<T extends { seq: number }>(map: Map<string, T>, keep: number, stays?: (v: T) => boolean): string[] {
  if (map.size <= keep * 1.1) return [] // the slack avoids sorting at every event
  const old = [...map].filter(([, v]) => !stays?.(v)).sort((a, b) => b[1].seq - a[1].seq).slice(keep).map(([k]) => k)
  for (const k of old) map.delete(k)
  return old
}

export type { Handover }
