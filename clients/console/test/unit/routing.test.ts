import { createPinia, setActivePinia } from 'pinia'
import { describe, expect, it, vi } from 'vitest'
import { outline, peaksOf } from '../../src/journal/peaks'
import { useSettings } from '../../src/ui/settings'
import { voiceCodecs, withOpusParameters } from '../../src/voice/offer'
import type { Hearing } from '../../src/voice/slots'
import { DUCKED, SLOTS, route } from '../../src/voice/slots'
import { useVoice } from '../../src/voice/store'
import { Tones } from '../../src/voice/tones'
import type { Stream } from '../../src/wire/types'

const stream = (talk: string, more: Partial<Stream> = {}): Stream =>
  ({ burst: 'b', talk, talker: 1, name: 'x', emergency: false, precedence: 'routine', ...more })
const hearing: Record<string, Hearing> = { '1': { volume: 0.5, side: 'left' }, '2': { volume: 0, side: 'both' } }
const outputs = (streams: (Stream | null)[], duck = false) => route(streams, (t) => hearing[t], duck)

describe('slots', () => {
  it('gives every slot an output, and mutes empty ones', () => {
    expect(outputs([])).toHaveLength(SLOTS)
    expect(outputs([]).every((o) => o.volume === 0)).toBe(true)
  })
  it("applies a talk's settings on any slot", () => {
    expect(outputs([null, null, stream('1')])[2]).toEqual({ volume: 0.5, side: 'left' })
    expect(outputs([stream('1'), null, null])[0]).toEqual({ volume: 0.5, side: 'left' })
  })
  it('plays a talk without settings at full volume', () => expect(outputs([stream('call:x')])[0]).toEqual({ volume: 1, side: 'both' }))
  it('reduces ordinary speech, but never an emergency', () => {
    expect(outputs([stream('1')], true)[0].volume).toBe(0.5 * DUCKED)
    expect(outputs([stream('2', { emergency: true })], true)[0].volume).toBeGreaterThanOrEqual(0.6)
    expect(outputs([stream('2')])[0].volume).toBe(0)
  })
})

describe('the tones', () => {
  it('use the chosen device, also if it is chosen later', async () => {
    const sinks: string[] = []
    vi.stubGlobal('AudioContext', class {
      state = 'running'
      resume = () => Promise.resolve()
      setSinkId = (id: string) => {
        sinks.push(id)
        return Promise.resolve()
      }
    })
    const tones = new Tones()
    await tones.setSink('headset')
    expect(sinks).toEqual([])
    await tones.unblock()
    await tones.setSink('loudspeaker')
    expect(sinks).toEqual(['headset', 'loudspeaker'])
    vi.unstubAllGlobals()
  })
  it('follow the setting for listening', async () => {
    setActivePinia(createPinia())
    const sink = vi.spyOn(useVoice().tones, 'setSink')
    useSettings().speaker = 'headset'
    await vi.waitFor(() => expect(sink).toHaveBeenCalledWith('headset'))
  })
})

describe('the offer', () => {
  it('sets only the Opus parameters', () => {
    const sdp = 'a=rtpmap:111 opus/48000/2\r\na=fmtp:111 minptime=10;useinbandfec=1\r\na=rtpmap:63 red/48000/2\r\na=fmtp:63 111/111\r\n'
    const out = withOpusParameters(sdp)
    expect(out).toContain('a=fmtp:111 minptime=10;ptime=20;useinbandfec=1;usedtx=0\r\n')
    expect(out).toContain('a=fmtp:63 111/111')
  })
  it("keeps Firefox's parameters", () => {
    const sdp = 'a=rtpmap:109 opus/48000/2\r\na=fmtp:109 maxplaybackrate=48000;stereo=1;useinbandfec=1\r\n'
    expect(withOpusParameters(sdp)).toContain('a=fmtp:109 minptime=10;ptime=20;useinbandfec=1;usedtx=0;maxplaybackrate=48000;stereo=1\r\n')
  })
  it('offers only RED and Opus', () => {
    const c = ['audio/opus', 'audio/PCMU', 'audio/red', 'audio/CN'].map((mimeType) => ({ mimeType }))
    expect(voiceCodecs(c).map((v) => v.mimeType)).toEqual(['audio/red', 'audio/opus'])
  })
})

describe('waveforms', () => {
  it('reads at most 64 values and ignores invalid data', () => {
    expect(peaksOf(btoa('\x00\xff'))).toEqual([0, 255])
    expect(peaksOf(btoa('x'.repeat(99)))).toHaveLength(64)
    expect(peaksOf('%%%')).toEqual([])
    expect(outline([])).toBe('M0 12H100')
    expect(outline([255]).startsWith('M50.0 0.5')).toBe(true)
  })
})
