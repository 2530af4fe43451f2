import { createPinia, setActivePinia } from 'pinia'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { nextTick } from 'vue'
import { useFloor } from '../../src/floor/store'
import { useAsked } from '../../src/phone/asked'
import { reportBattery } from '../../src/phone/battery'
import { useFeed } from '../../src/phone/feed'
import { useFilm } from '../../src/phone/film'
import { useOutbox } from '../../src/phone/outbox/store'
import { useRadio } from '../../src/phone/radio'
import { useRescue } from '../../src/phone/rescue'
import { DECLINED_MS, TALK_BACK_MS, talkBack } from '../../src/phone/talkback'
import { useLink } from '../../src/session/link'
import { useSession } from '../../src/session/store'
import { local } from '../../src/ui/time'
import { useVoice } from '../../src/voice/store'
import type { Alert, Event as SiteEvent, Group, Me, Message, OwnNotice, Stream } from '../../src/wire/types'

const [ME, OTHER, TEAM, NEXT, AREA] = [10103, 10001, 10002, 10003, 19001]
let listeners: [string, (m: unknown) => void][]
const receive = (type: string, m: unknown = {}) => { for (const [t, f] of listeners) if (t === type) f(m) }
const addGroup = (number: number, kind = 'talk') => useFeed().groups.set(number, { number, kind } as Group)
const keyGroup = () => Number(useFloor().answering ?? useFloor().selected[0])
async function hear(group: number, talker = 10900) {
  useVoice().slots[0] = { burst: 'b', talk: String(group), talker } as Stream
  await nextTick()
  useVoice().slots[0] = null
  await nextTick()
}
async function pass(ms: number) {
  vi.setSystemTime(Date.now() + ms)
  local.value = Date.now()
  await nextTick()
}

beforeEach(async () => {
  localStorage.clear()
  vi.useFakeTimers({ toFake: ['Date'] })
  setActivePinia(createPinia())
  useSession().me = { user: { name: 'li' }, unit: { number: ME }, rights: [] } as unknown as Me
  listeners = []
  useLink().on = vi.fn().mockImplementation((type: string, f: (m: unknown) => void) => listeners.push([type, f]))
  useFeed().watch = (f) => { listeners.push(['record', (ev) => f(ev as SiteEvent)]) }
  useRadio()
  talkBack()
  useAsked()
  addGroup(OTHER)
  addGroup(TEAM)
  addGroup(AREA, 'temporary')
  useFeed().loaded = true
  await nextTick()
  useRadio().choose(TEAM)
})
afterEach(() => { vi.useRealTimers(); vi.unstubAllGlobals() })

it('talks in the group that its user was moved to', async () => {
  addGroup(NEXT)
  useFeed().groups.delete(TEAM)
  await nextTick()
  expect([keyGroup(), useRadio().scanned.includes(NEXT)]).toEqual([NEXT, true])
})

it('follows a move to a group that its user was already in', async () => {
  receive('record', { type: 'member', data: { group: AREA, unit: ME, talk: true } })
  useFeed().groups.delete(TEAM)
  await nextTick()
  expect(keyGroup()).toBe(AREA)
})

it('follows a move out of an open group, which stays in its list', async () => {
  receive('record', { type: 'member', data: { group: NEXT, unit: ME, talk: true } })
  receive('record', { type: 'member', key: `${TEAM}/${ME}`, gone: true })
  addGroup(NEXT)
  await nextTick()
  expect(keyGroup()).toBe(NEXT)
  useRadio().choose(TEAM)
  await nextTick()
  expect(keyGroup()).toBe(TEAM)
})

it('returns from a visit to the group that its user was moved to meanwhile', async () => {
  await hear(AREA)
  addGroup(NEXT)
  useFeed().groups.delete(TEAM)
  await nextTick()
  expect(keyGroup()).toBe(AREA)
  await pass(10 * TALK_BACK_MS)
  expect(keyGroup()).toBe(NEXT)
})

it('follows only a later group during an SOS, and stays an emergency there', async () => {
  const { emergencyTalks } = useFloor()
  await hear(AREA)
  emergencyTalks.add(String(TEAM))
  await hear(AREA)
  expect(keyGroup()).toBe(TEAM)
  addGroup(NEXT, 'temporary')
  await hear(NEXT)
  expect([keyGroup(), emergencyTalks.has(String(NEXT))]).toEqual([NEXT, true])
  await pass(TALK_BACK_MS + 1)
  expect(keyGroup()).toBe(NEXT)
  await hear(TEAM)
  expect([keyGroup(), ...emergencyTalks]).toEqual([TEAM, String(TEAM)])
})

it('follows a declined group again after a silence', async () => {
  await hear(AREA)
  useRadio().choose(TEAM)
  await hear(AREA)
  expect(keyGroup()).toBe(TEAM)
  await pass(DECLINED_MS + 1)
  await hear(AREA)
  expect(keyGroup()).toBe(AREA)
})

it('answers in a temporary group with the talk key alone, and returns after a silence', async () => {
  await hear(AREA)
  expect([useRadio().group, useRadio().main]).toEqual([TEAM, String(TEAM)])
  await pass(TALK_BACK_MS - 1)
  expect(keyGroup()).toBe(AREA)
  await pass(2)
  expect([keyGroup(), useRadio().answer?.group]).toEqual([TEAM, AREA])
})

it('returns when the own group is heard, or the temporary one ends', async () => {
  await hear(AREA)
  await hear(TEAM)
  expect(keyGroup()).toBe(TEAM)
  await hear(AREA)
  useFeed().groups.delete(AREA)
  await nextTick()
  expect(keyGroup()).toBe(TEAM)
})

it('keeps the key for a standing group, a signal, a held key and the user’s own choice', async () => {
  await hear(OTHER)
  await hear(AREA, 0)
  useFloor().view.state = 'granted'
  await hear(AREA)
  expect(keyGroup()).toBe(TEAM)
  useFloor().view.state = 'idle'
  await hear(AREA)
  useRadio().choose(OTHER)
  await hear(AREA)
  expect(keyGroup()).toBe(OTHER)
})

it('rests the key with the helpers of its call for help', async () => {
  const HELPERS = 19002
  useFloor().emergencyTalks.add(String(TEAM))
  useFeed().alerts.set('a', { unit: ME, state: 'acknowledged' } as Alert)
  useFeed().groups.set(HELPERS, { number: HELPERS, kind: 'temporary', alert: 'a' } as Group)
  await pass(1000)
  expect(keyGroup()).toBe(HELPERS)
  await hear(TEAM)
  expect(keyGroup()).toBe(HELPERS)
  useRadio().choose(TEAM)
  await pass(1000)
  expect(keyGroup()).toBe(TEAM)
})

it("rests a helper's key with the caller, and tells of the end", async () => {
  const [RESCUE, feed, rescue] = [19002, useFeed(), useRescue()]
  const alert = { id: 'a', unit: 10900, state: 'acknowledged' } as Alert
  feed.alerts.set('a', alert)
  feed.groups.set(RESCUE, { number: RESCUE, kind: 'temporary', alert: 'a' } as Group)
  await pass(1000)
  await hear(TEAM)
  expect([keyGroup(), useRadio().answer?.group]).toEqual([RESCUE, TEAM])
  feed.alerts.set('a', { ...alert, state: 'cleared', cleared_by: 'system@2' }) // pressed again at another site
  await pass(2 * TALK_BACK_MS)
  expect([keyGroup(), rescue.ended]).toEqual([RESCUE, []])
  feed.alerts.set('a', { ...alert, state: 'cleared', cleared_by: 'zhiban' })
  await pass(1000)
  expect([keyGroup(), rescue.ended.length]).toEqual([TEAM, 1])
  rescue.dismiss(rescue.ended[0])
  expect(rescue.ended).toEqual([])
})

it('lets no late list undo the news that its alert was taken', async () => {
  const items = [{ id: 'a', state: 'raised' }]
  vi.stubGlobal('fetch', (url: string) => Promise.resolve(Response.json({ items: url.includes('/alerts') ? items : [] })))
  const loading = useFeed().loadSaid()
  useFeed().alerts.set('a', { id: 'a', unit: ME, state: 'acknowledged' } as Alert)
  await loading
  expect(useFeed().alerts.get('a')?.state).toBe('acknowledged')
})

it('counts its picture as watched only while the site asks for a layer', () => {
  const film = useFilm()
  useLink().up = true
  const watched = (layer: number, bps: number) => {
    receive('video_rate', { what: 'camera', layer, bps })
    return film.watched
  }
  expect([film.watched, watched(0, 9), watched(1, 9), watched(0, 0), watched(1, 0)])
    .toEqual([false, true, true, true, false])
})

it('reports its battery in steps, and again on a new link', async () => {
  const battery = Object.assign(new EventTarget(), { level: 0.5, charging: false })
  const told: number[] = []
  vi.stubGlobal('navigator', { getBattery: () => Promise.resolve(battery) })
  vi.stubGlobal('fetch', (_: string, init: { body: string }) => {
    told.push((JSON.parse(init.body) as { battery: number }).battery)
    return Promise.resolve(new Response(null, { status: 204 }))
  })
  listeners = []
  useLink().up = true
  await reportBattery()
  for (battery.level of [0.49, 0.45, 0.1, 0.09]) battery.dispatchEvent(new Event('levelchange'))
  receive('up')
  await vi.waitFor(() => expect(told).toEqual([50, 45, 10, 9, 9]))
})

it('keeps a dismissed call for help at hand until it is cleared', async () => {
  const [asked, alert] = [useAsked(), { id: 'a', unit: 10900, group: OTHER, state: 'raised', raised: Date.now() } as Alert]
  useFeed().alerts.set('a', alert)
  await asked.confirm(asked.list[0])
  expect([asked.list.length, asked.dismissedAlerts.length]).toEqual([0, 1])
  asked.reopenAlerts()
  await asked.confirm(asked.list[0])
  useFeed().alerts.set('a', { ...alert, state: 'cleared' })
  expect(asked.dismissedAlerts).toEqual([])
})

it('still names a group that its user has left, and forgets its calls for help', async () => {
  useFeed().alerts.set('a', { id: 'a', unit: 10900, group: TEAM, state: 'raised' } as Alert)
  useFeed().groups.set(TEAM, { number: TEAM, name: '一队' } as Group)
  vi.stubGlobal('fetch', () => Promise.resolve(Response.json({ items: [] })))
  await useFeed().loadGroups()
  expect([useFeed().list, useFeed().nameOf(TEAM), useFeed().alerts.size]).toEqual([[], '一队', 0])
})

it('shows a message to its user before many calls for help, and dismisses those together', () => {
  const [asked, feed, at] = [useAsked(), useFeed(), Date.now()]
  const raise = (id: string) => feed.alerts.set(id, { id, unit: 10900, state: 'raised', raised: at } as Alert)
  feed.messages.set('m', { id: 'm', from: 10901, to: [ME], precedence: 'flash', at } as Message)
  raise('a')
  expect(asked.list[0].id).toBe('a')
  raise('b')
  raise('c')
  expect(asked.list[0].id).toBe('m')
  asked.dismissAlerts()
  expect([asked.list.length, asked.dismissedAlerts.length]).toEqual([1, 3])
})

it('confirms a warning again for its user’s new number', async () => {
  const write = vi.spyOn(useOutbox(), 'write').mockResolvedValue('x')
  const list = () => { useFeed().notices.set('n', { id: 'n', kind: 'alert', at: Date.now(), delivered: 1 } as OwnNotice); return nextTick() }
  useOutbox().loaded = true
  await list()
  await useAsked().confirm(useAsked().list[0])
  await list()
  expect(write).toHaveBeenCalledTimes(1)
  useSession().me!.unit.number = ME + 1
  await list()
  expect(write.mock.calls.slice(1)).toEqual([[{ kind: 'notice', notice: 'n', state: 'confirmed' }]])
})
