import { WireError, get, post, send } from '../wire/http'
import { fileName } from '../input/text'
import type { Attachment, Upload } from '../wire/types'
import { sha256 } from './sha256'

export const MAX_FILE = 50 * 1024 * 1024
export const CHUNK = 256 * 1024
const RETRY_MS = [200, 500, 1000, 2000, 4000]
const MAX_RESTARTS = 3
const MAX_FAILURES = 60

/** The server's side of an upload, as an interface so that tests can simulate failures. */
export interface Store {
  begin(meta: { name: string; type: string; size: number; hash: string }): Promise<Upload>
  append(id: string, offset: number, chunk: Blob): Promise<Upload>
  state(id: string): Promise<Upload>
}

export const httpStore: Store = {
  begin: (meta) => post<Upload>('/uploads', meta),
  append: async (id, offset, chunk) => {
    const headers = { 'Upload-Offset': String(offset), 'Content-Type': 'application/octet-stream' }
    return (await (await send('PATCH', `/uploads/${id}`, chunk, headers, 60000)).json()) as Upload
  },
  state: (id) => get<Upload>(`/uploads/${id}`),
}

export interface Progress { sent: number; size: number; retrying: boolean }

/**
 * Uploads a file in chunks. After a failure it asks the server for the offset and continues there. The server
 * recognises the same file by its hash, even after a restart. If the server no longer knows the upload,
 * perhaps because it is complete, the upload is begun again.
 */
export async function upload(
  file: File,
  progress: (p: Progress) => void,
  store = httpStore,
  signal?: AbortSignal,
  wait = (ms: number) => new Promise((r) => setTimeout(r, ms)),
  chunk = () => CHUNK,
): Promise<Attachment> {
  if (file.size > MAX_FILE) throw new WireError('bad_request', 'file_too_large')
  // The file may have been moved, or its stick removed, since it was chosen.
  const hash = await sha256(file).catch((err: unknown) => { throw err instanceof DOMException ? new WireError('bad_request', 'file_unreadable') : err })
  const meta = { name: fileName(file.name), type: file.type || 'application/octet-stream', size: file.size, hash }
  let current: Upload | undefined
  let failures = 0
  let restarts = 0
  /** Returns undefined if the caller should try again, after any back-off. Throws if the failure is final. */
  const tryOrWait = async <T>(work: () => Promise<T>): Promise<T | undefined> => {
    try { return await work() } catch (err) {
      if (!(err instanceof WireError)) throw err
      const uploadForgotten = err.fault === 'not_found' && !!current
      if (uploadForgotten && restarts < MAX_RESTARTS) {
        restarts++
        current = undefined
        return undefined
      }
      const retryable = err.transient || err.fault === 'conflict'
      if (!retryable || failures >= MAX_FAILURES) throw err
      progress({ sent: current?.offset ?? 0, size: file.size, retrying: true })
      await wait(err.retryAfter ? err.retryAfter * 1000 : RETRY_MS[Math.min(failures++, RETRY_MS.length - 1)])
      return undefined
    }
  }
  let offsetKnown = false
  for (;;) {
    if (signal?.aborted) throw new DOMException('The upload was cancelled', 'AbortError')
    if (!current) {
      current = await tryOrWait(() => store.begin(meta))
      offsetKnown = !!current
      continue
    }
    if (current.done) break
    if (!offsetKnown) {
      const seen: Upload | undefined = await tryOrWait(() => store.state(current!.id))
      if (seen) { current = seen; offsetKnown = true }
      continue
    }
    const from: Upload = current
    const next: Upload | undefined = await tryOrWait(() => store.append(from.id, from.offset, file.slice(from.offset, from.offset + chunk())))
    if (next) {
      current = next
      failures = 0
      progress({ sent: next.offset, size: file.size, retrying: false })
    } else offsetKnown = false
  }
  progress({ sent: file.size, size: file.size, retrying: false })
  return current.file ?? { hash: meta.hash, name: meta.name, type: meta.type, size: meta.size }
}
