import { base, WireError } from '../wire/http'
import { newID } from '../wire/id'
import { nodes } from '../wire/nodes'
import { reach } from '../wire/reach'
import type { LayerFile } from '../wire/types'

/** The user's corrections: that positions are shifted (GCJ-02), or the central meridian as typed. */
export interface Said { datum?: 'gcj02'; meridian?: string }
/** An uploaded map. The server keeps it for a while, so that another projection needs no second upload. */
export interface Sent { file: File; id: string; there: boolean }

const PATIENCE_MS = 15 * 60e3

/** Has the server read a map. progress gets the part that has been sent, from 0 to 1. */
export async function readMap(map: Sent, said: Said, progress: (sent: number) => void, signal: AbortSignal): Promise<LayerFile> {
  if (map.there) {
    try { progress(1); return await post(map, undefined, said, progress, signal) } catch (err) {
      if (!(err instanceof WireError) || !['layer_gone', 'layer_empty'].includes(err.reason)) throw err
    }
  }
  return post(map, map.file, said, progress, signal)
}

function post(map: Sent, file: File | undefined, said: Said, progress: (sent: number) => void, signal: AbortSignal): Promise<LayerFile> {
  return new Promise((done, failed) => {
    const x = new (reach().XMLHttpRequest)() // fetch doesn't report upload progress
    const q = new URLSearchParams({ ...said, file: map.id })
    x.open('POST', `${nodes.prefix}${base}/layers/file?${q}`)
    for (const [k, v] of Object.entries({ ...nodes.headers(), 'Content-Type': 'application/octet-stream', 'Idempotency-Key': newID() })) {
      x.setRequestHeader(k, v)
    }
    x.timeout = PATIENCE_MS
    x.upload.onprogress = (e) => progress(e.loaded / Math.max(1, e.total))
    x.onerror = x.ontimeout = () => failed(new WireError('cut_off', 'unreachable'))
    x.onabort = () => failed(new DOMException('', 'AbortError'))
    x.onload = () => {
      map.there = x.status < 500
      try {
        const answer = JSON.parse(x.responseText) as LayerFile & { error?: { fault?: string; reason?: string; detail?: string } }
        if (x.status === 200) done(answer)
        else failed(new WireError(answer.error?.fault ?? 'broken', answer.error?.reason ?? 'internal', answer.error?.detail, x.status))
      } catch { failed(new WireError('broken', `http_${x.status}`, '', x.status)) }
    }
    signal.addEventListener('abort', () => x.abort())
    x.send(file)
  })
}
