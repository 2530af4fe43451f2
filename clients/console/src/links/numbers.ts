import { defineStore } from 'pinia'
import { computed, shallowRef } from 'vue'
import { i18n } from '../i18n'
import { useRecord } from '../record/store'
import { useLink } from '../session/link'
import { useSession } from '../session/store'
import { all } from '../wire/http'
import type { Contact, KeyContacts, Num, SiteContacts } from '../wire/types'

const RETRY_MS = 10_000

/** The telephone numbers that this site keeps of the sites directly below it. */
export const useSiteNumbers = defineStore('site-numbers', () => {
  const [link, session] = [useLink(), useSession()]
  const bySite = shallowRef(new Map<number, KeyContacts>())
  let newest = 0

  async function load(): Promise<void> {
    if (!link.up || !session.has('talk_anywhere')) return
    const request = ++newest
    const list = await all<SiteContacts>('/site-contacts').catch(() => undefined)
    if (request !== newest) return
    if (list) bySite.value = new Map(list.map((x) => [x.site, x.contacts]))
    else setTimeout(() => void load(), RETRY_MS)
  }
  link.on('up', () => void load())
  void load()
  useRecord().watch((ev) => { if (ev.type === 'site_contacts') void load() })
  session.whenOther(() => { newest++; bySite.value = new Map() })

  /** These people as entries of an address book. */
  const contacts = computed(() => new Map([...bySite.value.values()]
    .flatMap((x) => [...x.people ?? [], ...x.callers ?? []])
    .flatMap(({ unit, mobile, duty }): [Num, Contact][] => (unit ? [[unit, { unit, mobiles: [mobile], duty, revision: 0 }]] : []))))

  /** Whom to dial at a site, in the order in which to try them. */
  function of(site: number): { who: string; number: string }[] {
    const { duty_room: room, people = [] } = bySite.value.get(site) ?? {}
    const named = people.map(({ name, duty = '', mobile }) => ({ who: name.includes(duty) ? name : `${duty} ${name}`, number: mobile }))
    return room ? [{ who: i18n.global.t('links.duty_room'), number: room }, ...named] : named
  }
  /** How many more numbers a site has than it could give. */
  function moreOf(site: number): number {
    const { more_people: people = 0, more_callers: callers = 0 } = bySite.value.get(site) ?? {}
    return people + callers
  }
  return { contacts, of, moreOf }
})
