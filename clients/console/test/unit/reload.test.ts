import { createPinia, setActivePinia } from 'pinia'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { useSession } from '../../src/session/store'

const me = () => new Response(JSON.stringify({ user: { name: 'zhiban' }, unit: { number: 12001 } }))
const noAnswer = () => { throw new TypeError('failed to fetch') }
const starting = () => new Response('', { status: 503 })
const loggedOut = () => new Response(JSON.stringify({ error: { fault: 'not_allowed', reason: 'login' } }), { status: 401 })

/** Answers requests for /me with these, in turn. The returned array holds the answers not yet used. */
function serve(...answers: (() => Response)[]) {
  vi.stubGlobal('fetch', (url: string) => Promise.resolve().then(url.endsWith('/me') ? answers.shift() : () => new Response('{}')))
  return answers
}

beforeEach(() => { setActivePinia(createPinia()); vi.useFakeTimers() })
afterEach(() => { vi.unstubAllGlobals(); vi.useRealTimers() })

it('returns to the desk by itself after a reload while the server was restarting', async () => {
  serve(noAnswer, starting, me)
  const session = useSession()
  await session.resume()
  expect(session).toMatchObject({ phase: 'login', reason: 'unreachable' })
  await vi.waitFor(async () => {
    await vi.runOnlyPendingTimersAsync()
    expect(session).toMatchObject({ phase: 'ready', reason: '', name: 'zhiban' })
  })
})

it('stops waiting when the server is back and wants a log-in', async () => {
  const unused = serve(noAnswer, loggedOut, me)
  const session = useSession()
  await session.resume()
  await vi.waitFor(async () => {
    await vi.runOnlyPendingTimersAsync()
    expect(session).toMatchObject({ phase: 'login', reason: '' })
  })
  await vi.advanceTimersByTimeAsync(60000)
  expect(unused).toHaveLength(1)
})
