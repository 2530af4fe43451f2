import type { VideoSource } from '../../src/wire/types.ts'

const id = (n: number): string => (0xca0000 + n).toString(16).padStart(32, '0')
const source = (n: number, name: string, more: Partial<VideoSource> = {}): VideoSource =>
  ({ id: id(n), name, kind: 'fixed', codec: 'h264', online: true, place: '510181', folder: '水利视频/北堤', ...more })

/** Cameras during a flood: some can be steered, some are offline. */
export const sources: VideoSource[] = [
  source(1, '北堤 12 号桩', { powers: ['steers', 'records', 'sounds'] }), source(2, '北堤 9 号桩', { powers: ['steers'], steered_by: 'wangfang' }),
  source(3, '北堤泵站', { online: false }), source(4, '东风路下穿通道', { folder: '城市道路/东城', place: '510104' }),
  source(5, '人民桥', { folder: '城市道路/东城', place: '510104' }), source(6, '赵磊 执法记录仪', { kind: 'body', unit: 10106, groups: [10004], folder: '', place: undefined }),
  source(7, '无人机 1 号', { kind: 'drone', unit: 10107, folder: '', place: undefined }),
  source(8, '坝顶布控球', { kind: 'mobile', powers: ['steers'], folder: '临时布控' }), source(9, '王芳', { kind: 'screen', unit: 10102, folder: '', place: undefined }),
  source(10, '都江堰会商室', { kind: 'console', site: 3, folder: '', place: undefined }),
]
export const presets = [{ number: 1, name: '闸门' }, { number: 2, name: '水尺' }, { number: 7, name: '' }]
export const clips = (from: number): unknown[] =>
  [0, 1, 2].map((i) => ({ name: `20261217${i}`, from: from + i * 600e3, to: from + (i + 1) * 600e3, size: 75e6 }))

/**
 * Answers WebSocket requests about pictures, or returns undefined for others. The mock has no media, so pages
 * are only told what they would see.
 */
export function answer(m: Record<string, unknown> & { t: string }): Record<string, unknown>[] | undefined {
  switch (m.t) {
    case 'video_offer': return [{ t: 'video_answer', re: m.id, sdp: answerSDP(String(m.sdp)) }]
    case 'watch': {
      const s = sources.find((x) => x.id === m.source)
      if (!s) return [{ t: 'error', re: m.id, error: { fault: 'not_found', reason: 'source_unknown' } }]
      if (!s.online) return [
        { t: 'video_slot', slot: m.slot, source: '0'.repeat(32), why: 'offline' },
        { t: 'error', re: m.id, error: { fault: 'cut_off', reason: 'source_offline' } },
      ]
      return [{ t: 'ok', re: m.id }, { t: 'video_slot', slot: m.slot, source: m.source, step: 'moving', layer: m.layer }]
    }
    case 'film': return [{ t: 'filming', re: m.id, source: id(99) }]
    case 'unwatch': case 'unfilm': case 'still': case 'listen': return [{ t: 'ok', re: m.id }]
  }
  return undefined
}

/** An answer that browsers accept, with an unreachable address. */
function answerSDP(offer: string): string {
  const parts = offer.split(/(?=^m=)/m).slice(1)
  const fingerprint = Array.from({ length: 32 }, (_, i) => (i + 16).toString(16).toUpperCase()).join(':')
  const media = parts.map((m) => {
    if (m.startsWith('m=audio')) {
      const opus = /a=rtpmap:(\d+) opus/i.exec(m)![1]
      return [
        `m=audio 9 UDP/TLS/RTP/SAVPF ${opus}`, 'c=IN IP4 0.0.0.0', 'a=ice-ufrag:mock',
        'a=ice-pwd:mockmockmockmockmockmock', `a=fingerprint:sha-256 ${fingerprint}`,
        'a=setup:passive', `a=mid:${/a=mid:(\S+)/.exec(m)![1]}`, 'a=sendonly', 'a=rtcp-mux', `a=rtpmap:${opus} opus/48000/2`,
      ].join('\r\n')
    }
    const payloadType = /a=rtpmap:(\d+) VP8/i.exec(m)![1]
    const sends = /^a=sendonly/m.test(m)
    return [`m=video 9 UDP/TLS/RTP/SAVPF ${payloadType}`, 'c=IN IP4 0.0.0.0', 'a=ice-ufrag:mock',
      'a=ice-pwd:mockmockmockmockmockmock', `a=fingerprint:sha-256 ${fingerprint}`,
    'a=setup:passive', `a=mid:${/a=mid:(\S+)/.exec(m)![1]}`,
      `a=${sends ? 'recvonly' : 'sendonly'}`, 'a=rtcp-mux', `a=rtpmap:${payloadType} VP8/90000`].join('\r\n')
  })
  return [
    'v=0', 'o=- 1 2 IN IP4 127.0.0.1', 's=-', 't=0 0', 'a=ice-lite', `a=group:BUNDLE ${parts.map((m) => /a=mid:(\S+)/.exec(m)![1]).join(' ')}`, ...media,
  ].join('\r\n') + '\r\n'
}
