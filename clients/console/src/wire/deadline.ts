/** A signal that aborts after a time, or with another signal. Older browsers can't join signals themselves. */
export function deadline(ms: number, other?: AbortSignal): AbortSignal {
  const joined = new AbortController()
  const abort = () => {
    clearTimeout(timer)
    other?.removeEventListener('abort', abort)
    joined.abort()
  }
  const timer = setTimeout(abort, ms)
  if (other?.aborted) abort()
  else other?.addEventListener('abort', abort)
  return joined.signal
}
