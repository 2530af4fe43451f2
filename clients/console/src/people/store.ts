import { defineStore } from 'pinia'
import { computed, shallowReactive, toRaw } from 'vue'
import { i18n } from '../i18n'
import { useSiteNumbers } from '../links/numbers'
import { keyOf } from '../radios/number'
import { useRecord } from '../record/store'
import { useLink } from '../session/link'
import { useStatus } from '../status/store'
import { gather } from '../ui/gather'
import { all, get } from '../wire/http'
import type { Contact, Num, Presence, Unit } from '../wire/types'
import type { Person } from './book'
import { partBySite, personOf } from './book'

const PARTNER_ORG = '协同单位'

/** The address book, and who can be reached how. */
export const usePeople = defineStore('people', () => {
  const record = useRecord()
  const status = useStatus()
  const link = useLink()
  const siteNumbers = useSiteNumbers()
  const contacts = shallowReactive(new Map<Num, Contact>())
  /** When units were last online, as of the last `loadAway`. */
  const lastSeen = shallowReactive(new Map<Num, Presence>())
  let loading: Promise<void> | undefined

  record.watch((ev) => {
    if (ev.type !== 'contact') return
    if (ev.gone) contacts.delete(Number(ev.key)); else if (ev.data) contacts.set(Number(ev.key), ev.data)
  })
  link.on('welcome', () => { loading = undefined }) // a new connection: the next `load` reads the book again

  /** Reads the address book once. Later changes arrive as events. */
  function load(): Promise<void> {
    loading ??= (async () => {
      const list = await all<Contact>('/contacts')
      contacts.clear()
      for (const c of list) contacts.set(c.unit, c)
    })().catch((e: unknown) => { loading = undefined; throw e })
    return loading
  }
  async function loadOne(n: Num): Promise<void> { contacts.set(n, await get<Contact>(`/contacts/${n}`)) }
  /** A person's numbers, from our address book or else from the site below. */
  const mobilesOf = (n: Num): string[] =>
    [contacts.get(n), siteNumbers.contacts.get(n)].find((c) => c?.mobiles.length)?.mobiles ?? []
  /** Asks when units were last online: all units, or the members of one group. */
  async function loadAway(group?: Num): Promise<void> {
    for (const p of await all<Presence>('/presence' + (group ? `?group=${group}` : ''))) lastSeen.set(p.unit, p)
  }

  /** How a unit is online now, or was last. Without a connection to the server nobody counts as online. */
  function presence(n: Num): Presence | undefined {
    const live = status.presence.get(n)
    const before = lastSeen.get(n)
    if (live?.online) return link.up ? live : { ...live, online: false }
    if (live) return { ...live, heard: before?.heard } // when it last spoke, which only loadAway learns
    return before && { ...before, online: false }
  }
  const isOnline = (n: Num): boolean => link.up && !!status.presence.get(n)?.online

  /** The means by which a unit is online. 'phone' is a telephone, and 'mobile' a phone's page. */
  function waysOf(n: Num): (string | undefined)[] {
    const p = status.presence.get(n)
    return p && isOnline(n) ? (p.ways ?? [p.via]) : []
  }
  /** Whether a call to this unit rings. Radios and Beidou handsets can't take calls. */
  const rings = (n: Num): boolean => waysOf(n).some((w) => w === 'console' || w === 'phone' || w === 'mobile')
  /** Whether the unit's only page is that of a phone. */
  const onMobile = (n: Num): boolean => waysOf(n).includes('mobile') && !waysOf(n).includes('console')

  const personCache = new WeakMap<Unit, { contact?: Contact; person: Person }>()
  /** An unchanged person keeps the same object, so that its row isn't redrawn. */
  function person(u: Unit, contact: Contact | undefined): Person {
    let m = personCache.get(u)
    if (!m || m.contact !== contact) {
      m = { contact, person: personOf(u, contact) }
      personCache.set(u, m)
    }
    return m.person
  }
  const people = computed<Person[]>(() => {
    // Reading `size` makes Vue track the map as a whole. toRaw avoids tracking thousands of single entries.
    const book = contacts.size ? toRaw(contacts) : undefined
    const below = siteNumbers.contacts
    const contactOf = (n: Num) => (book?.get(n)?.mobiles.length ? book.get(n) : below.get(n) ?? book?.get(n))
    return record.everybody.filter((u) => !u.revoked && u.kind !== 'gateway').map((u) => person(u, contactOf(u.number)))
  })
  const bySite = computed(() => partBySite(people.value, record.homeOf, i18n.global.t('people.other_sites')))
  const byNumber = computed(() => new Map(people.value.map((p) => [p.number, p])))
  /**
   * The organisation of somebody who is on the map, or nothing if the unit isn't a person. A partner's device counts,
   * since somebody carries it. Its name begins with the partner's.
   */
  function orgOnMap(n: Num): string | undefined {
    const u = byNumber.value.has(n) ? undefined : record.units.get(n)
    return u && u.org === PARTNER_ORG && !u.revoked ? u.name.split(' ')[0] : byNumber.value.get(n)?.org
  }
  /** The owner of each mobile number. A number that several people share names nobody. */
  const byMobile = computed(() => {
    const owners = new Map<string, Person | undefined>()
    for (const p of people.value) for (const m of p.mobiles) owners.set(m, owners.has(m) ? undefined : p)
    return owners
  })
  /** The owner of each radio, by its key. */
  const byRadio = computed(() =>
    new Map([...contacts.values()].flatMap((c) => (c.radios ?? []).map((r) => [keyOf(r), c.unit] as const))))
  /** The units that are online, for the map and the tree, which ask for thousands. It lags by up to a second. */
  const online = gather(() =>
    new Set(link.up ? [...status.presence.values()].filter((p) => p.online).map((p) => p.unit) : []))
  const membersOf = computed(() => {
    const out = new Map<Num, Num[]>()
    for (const m of record.members.values()) {
      const list = out.get(m.group)
      if (list) list.push(m.unit); else out.set(m.group, [m.unit])
    }
    return out
  })
  return {
    contacts, people, byNumber, online, membersOf, load, loadOne, loadAway, presence, waysOf, isOnline, rings, onMobile,
    byMobile, byRadio, orgOnMap, mobilesOf, bySite,
  }
})
