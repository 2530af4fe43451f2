import { createPinia, setActivePinia } from 'pinia'
import { expect, it, vi } from 'vitest'
import { nextTick } from 'vue'
import { useChats } from '../../src/phone/chat/store'
import { useCompose } from '../../src/phone/compose'
import { useFeed } from '../../src/phone/feed'
import { useOutbox } from '../../src/phone/outbox/store'
import { useRescue } from '../../src/phone/rescue'
import { useView } from '../../src/phone/view'
import { useSession } from '../../src/session/store'
import type { Alert, Fix, Group, Me, Message } from '../../src/wire/types'

const [ME, DUTY_ROOM, TEMPORARY] = [10001, 10000, 10177]

/** Returns a function that writes a text and a photo in a conversation, and gives their recipients. */
function openPhone() {
  setActivePinia(createPinia())
  useSession().me = { user: { name: 'li' }, unit: { number: ME }, rights: [] } as unknown as Me
  const write = vi.spyOn(useOutbox(), 'write').mockResolvedValue('id')
  return async (chat: number) => {
    useView().chat = chat
    useCompose().note('我在二楼')
    await useCompose().send()
    await useCompose().photo({ name: 'photo.jpg', type: 'image/jpeg', data: new ArrayBuffer(1) })
    const [text, photo] = write.mock.calls.slice(-2).map(([task]) => task.kind === 'message' && task.to)
    expect(photo).toEqual(text)
    return text
  }
}

it.each([
  ['our desk, at its position', { from: 10002, from_position: 10901 }, DUTY_ROOM, [10901]],
  ['a desk of long ago, at the duty room', { from: 10002, from_position: 10901, at: 1 }, DUTY_ROOM, []],
  ['a colleague alone', { from: 10002 }, 10002, [10002]],
  ["another site's desk, and our own", { from: 20002, from_position: 20901 }, 20002, [20002, DUTY_ROOM]],
  ["another site's message to an area", { from: 20002, to: [ME, 10005, 29001] }, 20002, [20002, DUTY_ROOM]],
])('answers %s', async (id, sender, chat, to) => {
  const writeIn = openPhone()
  useFeed().messages.set(id, { id, to: [ME], at: Date.now(), hlc: 1, ...sender } as Message)
  expect([...useChats().entries.keys()]).toEqual([chat])
  expect(await writeIn(chat)).toEqual(to)
})

it('keeps a draft in the conversation where it was begun', async () => {
  const writeIn = openPhone()
  useView().chat = 10002
  useCompose().note('钥匙在')
  await writeIn(10003)
  expect(useCompose().drafts).toEqual({ 10002: '钥匙在' })
})

it('answers in a temporary group while it lasts, and then to the duty room', async () => {
  const [writeIn, feed] = [openPhone(), useFeed()]
  feed.groups.set(TEMPORARY, { number: TEMPORARY, kind: 'temporary' } as Group)
  expect(await writeIn(TEMPORARY)).toEqual([TEMPORARY])
  feed.groups.delete(TEMPORARY)
  feed.formerGroups.set(TEMPORARY, '堵口')
  expect(await writeIn(TEMPORARY)).toEqual([])
})

it.each([['caller', ME], ['helper', 10003]])("gives a rescue's group all that its %s writes", async (_, unit) => {
  const [writeIn, feed] = [openPhone(), useFeed()]
  feed.groups.set(TEMPORARY, { number: TEMPORARY, kind: 'temporary', alert: 'a' } as Group)
  feed.alerts.set('a', { id: 'a', unit, state: 'raised' } as Alert)
  expect(await writeIn(10002)).toEqual([10002, TEMPORARY])
  expect(await writeIn(DUTY_ROOM)).toEqual([DUTY_ROOM, TEMPORARY])
  expect(await writeIn(TEMPORARY)).toEqual([TEMPORARY])
  feed.alerts.set('a', { id: 'a', unit, state: 'cleared' } as Alert)
  expect(await writeIn(10002)).toEqual([10002])
})

it('places a caller by their alert until a newer fix comes', () => {
  setActivePinia(createPinia())
  const feed = useFeed()
  feed.groups.set(10177, { number: 10177, kind: 'temporary', alert: 'a' } as Group)
  feed.alerts.set('a', { id: 'a', unit: 10003, state: 'raised', raised: 2, lat: 28, lon: 120 } as Alert)
  feed.fixes.set(10003, { at: 1, lat: 29, lon: 120 } as Fix)
  expect(useRescue().places.get(10003)?.lat).toBe(28)
  feed.fixes.set(10003, { at: 3, lat: 29, lon: 120 } as Fix)
  expect(useRescue().places.get(10003)?.lat).toBe(29)
})

it('keeps text that is typed while a report is being stored', async () => {
  setActivePinia(createPinia())
  vi.spyOn(useOutbox(), 'write').mockResolvedValue('id')
  const compose = useCompose()
  compose.note('桥断了')
  const storing = compose.report('灾情')
  compose.note('两人受伤')
  await storing
  expect(compose.text).toBe('两人受伤')
  await compose.report('灾情')
  expect(compose.text).toBe('')
})

it("closes a sheet by the phone's back key, and then the conversation", async () => {
  openPhone()
  const view = useView()
  const back = () => {
    history.replaceState(null, '')
    window.dispatchEvent(new PopStateEvent('popstate'))
    return [view.sheet, view.chat]
  }
  view.sheet = 'groups'
  await nextTick()
  expect(history.state).toBe('nested')
  view.chat = 10002
  expect([back(), back()]).toEqual([['', 10002], ['', undefined]])
})
