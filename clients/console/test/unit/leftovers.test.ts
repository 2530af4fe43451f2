// Nothing stale may remain after a log-out, or after a gap in the server's events.
import { createPinia, setActivePinia } from 'pinia'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { nextTick } from 'vue'
import { useConference } from '../../src/conference/store'
import { useFloor } from '../../src/floor/store'
import { useMessages } from '../../src/messages/store'
import { useRecord } from '../../src/record/store'
import { useDesk } from '../../src/frame/desk'
import { useLink } from '../../src/session/link'
import { useSession } from '../../src/session/store'
import SettingsDialog from '../../src/frame/SettingsDialog.vue'
import { ask } from '../../src/ui/ask'
import { useUi } from '../../src/ui/ui'
import { useFilm } from '../../src/video/film'
import type { Conference, Alert, Me, Message } from '../../src/wire/types'
import { show } from './page'

let currentUser = ''
const me = () => ({ user: { name: currentUser }, unit: { number: currentUser === 'li' ? 10001 : 10002 }, rights: [] }) as unknown as Me
/** The user who was logged in at each attempt to post a message. */
const senders: string[] = []

beforeEach(() => {
  setActivePinia(createPinia())
  vi.useFakeTimers()
  vi.stubGlobal('WebSocket', class {
    static OPEN = 1
    readyState = 0
    send() { /* never connected */ }
    close() { /* never connected */ }
  })
  vi.stubGlobal('fetch', (url: string, init?: RequestInit) => {
    if (String(url).endsWith('/messages') && init?.method === 'POST') {
      senders.push(currentUser)
      return Promise.reject(new TypeError('no way'))
    }
    return Promise.resolve(new Response(JSON.stringify(String(url).endsWith('/login')
      ? { token: 't', me: me() }
      : {}), { headers: { 'Content-Type': 'application/json' } }))
  })
  senders.length = 0
})
afterEach(() => { vi.useRealTimers(); vi.unstubAllGlobals() })

async function login(user: string) { currentUser = user; await useSession().login(user, 'x', '') }

it('neither sends nor shows pending messages to the next user', async () => {
  const messages = useMessages()
  await login('li')
  messages.send({ to: [10100], text: '写给二组', attachments: [], precedence: 'routine', lifetime: 0, sign: false })
  await vi.advanceTimersByTimeAsync(2500)
  expect(senders).toEqual(['li', 'li'])
  messages.held.set('a', { id: 'a' } as Message)
  messages.found = [{ id: 'b' } as Message]
  messages.writing(10100).text = '还没写完'
  useFloor().monitored.add('10100')
  // The same user keeps the pending message. The draft outlives the session's end, but not a log-out.
  useSession().out('session_ended')
  await login('li')
  expect([messages.outgoing.size, messages.writing(10100).text]).toEqual([1, '还没写完'])
  await useSession().logout()
  await login('li')
  expect([messages.outgoing.size, messages.writing(10100).text]).toEqual([1, ''])
  messages.writing(10100).text = '还没写完'
  // Another user gets nothing.
  useSession().out('session_ended')
  await login('wang')
  await vi.advanceTimersByTimeAsync(5000)
  expect(senders).not.toContain('wang')
  expect([
    messages.outgoing.size, messages.held.size, messages.found, messages.writing(10100).text, useFloor().monitored.size,
  ]).toEqual([0, 0, undefined, '', 0])
})

it('stops the camera at log-out', async () => {
  const desk = useDesk()
  await login('li')
  desk.start()
  const track = { stop: vi.fn(), kind: 'video' } as unknown as MediaStreamTrack
  useFilm().films.set('camera', { what: 'camera', groups: [10100], track })
  desk.stop()
  expect(track.stop).toHaveBeenCalled()
  expect(useFilm().films.size).toBe(0)
})

it("closes a conference's microphone at log-out", async () => {
  const conference = useConference()
  await login('li')
  await nextTick()
  vi.stubGlobal('fetch', () => Promise.reject(new TypeError('offline')))
  useRecord().conferences.set('c', { id: 'c', group: 19001, start: 1 } as Conference)
  useFloor().change('19001', { listen: true })
  await nextTick()
  conference.openMic(true)
  expect(useFloor().openLine).toBe(true)
  useSession().out('session_ended')
  await nextTick()
  expect([conference.mic, useFloor().openLine]).toEqual([false, false])
})

it('reloads everything if the server no longer has the missing events', () => {
  const record = useRecord()
  const link = useLink()
  let onError: ((m: never) => void) | undefined
  link.on = (t, f) => { if (t === 'error') onError = f }
  record.connect()
  record.alerts.set('cleared meanwhile', {} as Alert)
  onError!({ t: 'error', error: { reason: 'events_trimmed' } } as never)
  link.stop()
  expect(record.alerts.size).toBe(0)
})

it('reloads everything after the next welcome if a list failed', async () => {
  let broken = true
  vi.stubGlobal('fetch', (url: string) => (broken && String(url).includes('/messages')
    ? Promise.reject(new TypeError('no way'))
    : Promise.resolve(new Response('{}'))))
  const record = useRecord()
  const link = useLink()
  let onWelcome: ((m: never) => void) | undefined
  link.on = (t, f) => { if (t === 'welcome') onWelcome = f }
  record.connect()
  onWelcome!({ t: 'welcome', seq: 5 } as never)
  await vi.advanceTimersByTimeAsync(100)
  expect([record.loaded, !!record.failed]).toEqual([false, true])
  record.alerts.set('cleared meanwhile', {} as Alert)
  broken = false
  onWelcome!({ t: 'welcome', seq: 9 } as never)
  await vi.advanceTimersByTimeAsync(100)
  expect([record.loaded, record.failed, record.alerts.size]).toEqual([true, undefined, 0])
})

it('is complete without the lists that the role may not see', async () => {
  vi.stubGlobal('fetch', (url: string) => Promise.resolve(String(url).includes('/calls/log')
    ? new Response('{"error":{"fault":"not_allowed","reason":"right"}}', { status: 403 })
    : new Response('{}')))
  const record = useRecord()
  await record.load()
  expect(record.loaded).toBe(true)
})

it('closes every dialog at log-out', async () => {
  const desk = useDesk()
  const ui = useUi()
  await login('li')
  desk.start()
  ui.settings = ui.keys = true
  const answer = ask('解除？', '解除', true)
  const hide = show(SettingsDialog)
  ui.learning = true
  hide()
  expect(ui.learning).toBe(false)
  desk.stop()
  expect([ui.settings, ui.keys, await answer]).toEqual([false, false, false])
})
