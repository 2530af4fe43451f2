import { createPinia, setActivePinia } from 'pinia'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import type { PttState } from '../../src/floor/machine'
import { useFloor } from '../../src/floor/store'
import { useEmergency } from '../../src/phone/emergency'
import { useFeed } from '../../src/phone/feed'
import { useOfflineTalk } from '../../src/phone/offline'
import { useOutbox } from '../../src/phone/outbox/store'
import { useLink } from '../../src/session/link'
import { useVoice } from '../../src/voice/store'
import { WireError } from '../../src/wire/http'
import type { Group } from '../../src/wire/types'

// A recording is only its length in seconds.
vi.mock('../../src/phone/note', () => ({
  record: () => {
    const began = Date.now()
    return { stop: () => Promise.resolve((Date.now() - began) / 1000) }
  },
}))
vi.mock('../../src/phone/calls/calls', () => ({ usePhoneCalls: () => ({ own: { from: 10305, to: 10103 } }) }))

let notes: [number[], number][]
let packets: { sent: number; arrived: number }
/** Each state lasts a second. */
async function key(states: PttState[], cause = '') {
  for (const state of states) {
    Object.assign(useFloor().view, { state, cause })
    await vi.advanceTimersByTimeAsync(state === 'idle' ? 5000 : 1000)
  }
}
beforeEach(() => {
  vi.useFakeTimers()
  vi.stubGlobal('MediaRecorder', {})
  setActivePinia(createPinia())
  notes = []
  packets = { sent: 100, arrived: 100 }
  Object.assign(useLink(), { up: true, ask: () => Promise.resolve({ packets: packets.arrived }) })
  Object.assign(useVoice(), { mic: 'ready', connected: true, microphone: () => ({}), packetsSent: () => packets.sent })
  Object.assign(useOutbox(), { write: (task: { to: number[] }, f?: number[]) => f && notes.push([task.to, f[0]]) })
  useVoice().tones.sound = vi.fn()
  useFeed().groups.set(10011, { number: 10011 } as Group)
  useFloor().answering = '10011'
  useOfflineTalk()
})
afterEach(() => { vi.useRealTimers(); vi.unstubAllGlobals() })

it('sends no note of speech that has arrived, or was refused', async () => {
  await key(['requesting', 'granted', 'idle', 'requesting', 'denied', 'idle'], 'busy')
  expect([notes, useOfflineTalk().missedBy]).toEqual([[], undefined])
})

it('keeps the whole sentence when the link fails in its middle, without the wait in the queue', async () => {
  await key(['queued', 'granted', 'granted', 'denied', 'idle'], 'link_lost')
  expect([notes, useOfflineTalk().missedBy]).toEqual([[[[10011], 3]], 10011])
})

it('keeps it when the key is released before the page notices', async () => {
  useLink().ask = () => Promise.reject(new WireError('cut_off', 'no_answer'))
  await key(['granted', 'idle'])
  expect(notes).toEqual([[[10011], 1]])
})

it('keeps it when only speech was lost, and doesn’t blame the next press', async () => {
  packets.arrived = 60
  await key(['granted', 'granted', 'idle'])
  packets = { sent: 150, arrived: 110 }
  await key(['granted', 'idle'])
  expect(notes).toEqual([[[10011], 2]])
})

it('says that it records while the page moves to another node, and sends it all', async () => {
  await key(['granted'])
  useLink().up = false
  await key(['granted'])
  expect(useOfflineTalk().recording).toBeDefined()
  useLink().up = true
  await key(['granted', 'idle'])
  expect(notes).toEqual([[[10011], 3]])
})

it('sends a private call’s words only to the other party', async () => {
  useFloor().answering = 'call:c'
  await key(['granted', 'denied', 'idle'], 'link_lost')
  expect(notes).toEqual([[[10305], 2]])
})

it('records for the duty room while somebody without a group holds the emergency key', async () => {
  for (const heldMs of [2000, 3000]) { // the second press belongs to the same alert
    useEmergency().down()
    await vi.advanceTimersByTimeAsync(heldMs)
    useEmergency().up()
    await vi.advanceTimersByTimeAsync(100)
  }
  expect(notes.map(([to]) => to)).toEqual([[], []])
})
