const OPUS = { minptime: '10', ptime: '20', useinbandfec: '1', usedtx: '0' }

/** Sets the protocol's Opus parameters. The others stay: Firefox takes a missing maxplaybackrate for 0. */
export function withOpusParameters(sdp: string): string {
  const types = [...sdp.matchAll(/^a=rtpmap:(\d+) opus\/48000\/2/gim)].map((m) => m[1])
  return [...new Set(types)].reduce((text, payloadType) => text.replace(
    new RegExp(`^(a=fmtp:${payloadType} )(.*)$`, 'gm'),
    (_, key: string, old: string) => key + merged(old),
  ), sdp)
}

function merged(old: string): string {
  const own = Object.fromEntries(old.split(';').map((p) => p.trim().split('=') as [string, string]))
  // The first OPUS puts our parameters in front; the second makes our values win.
  return Object.entries({ ...OPUS, ...own, ...OPUS }).map((p) => p.join('=')).join(';')
}

/** Offers RED (RFC 2198), then Opus, and no other codec. The server chooses in its answer. */
export function voiceCodecs<T extends { mimeType: string }>(codecs: T[]): T[] {
  const of = (name: string) => codecs.filter((c) => c.mimeType.toLowerCase() === name)
  return [...of('audio/red'), ...of('audio/opus')]
}
