import { nextTick, watch } from 'vue'
import { WireError, get, put } from '../wire/http'
import { useLink } from './link'
import { useSession } from './store'
import type { Arrangement } from '../wire/types'

/** Waits for further changes, and sends only the last one. */
const DEBOUNCE_MS = 2000
/** The pause before a failed save is repeated. */
const RETRY_MS = 20000

interface Arranged {
  /** Serialises the current arrangement. */
  text: () => string
  /** Applies a stored arrangement. */
  take: (text: string | null) => void
  /** Called if the site refuses the content permanently. */
  refused: (err: WireError) => void
}

/**
 * Keeps a user's arrangement of the console in this browser and at the site, so that it is there on any desk.
 * Returns a function that saves it after a change.
 */
export function keepArranged(name: string, target: Arranged): () => void {
  const session = useSession()
  const key = (user: string) => `guantong.${name}.${user}`
  /** This key exists while the site doesn't have this browser's version. */
  const unsavedKey = (user: string) => `${key(user)}.unsaved`
  /** Empty during a load, so that applying a stored arrangement isn't saved as a change. */
  let loadedUser = ''
  let timer: ReturnType<typeof setTimeout> | undefined

  /** Uses this browser's version, then the site's, unless the last change made here is still unsent. */
  async function load(user: string): Promise<void> {
    loadedUser = ''
    target.take(localStorage.getItem(key(user)))
    const before = target.text()
    if (localStorage.getItem(unsavedKey(user))) void send()
    else try {
      const { text } = await get<Arrangement>(`/me/arrangements/${name}`)
      if (text && session.name === user && target.text() === before) target.take(text)
    } catch { /* this browser's version stays */ }
    await nextTick()
    if (session.name === user) loadedUser = user
  }
  function save(): void {
    const text = loadedUser && target.text()
    if (!text || text === localStorage.getItem(key(loadedUser))) return
    localStorage.setItem(key(loadedUser), text)
    localStorage.setItem(unsavedKey(loadedUser), '1')
    scheduleSend(DEBOUNCE_MS)
  }
  function scheduleSend(ms: number): void { clearTimeout(timer); timer = setTimeout(() => void send(), ms) }
  async function send(): Promise<void> {
    const user = session.name
    const text = user && localStorage.getItem(unsavedKey(user)) && localStorage.getItem(key(user))
    if (!text) return
    try {
      await put(`/me/arrangements/${name}`, { text })
      if (localStorage.getItem(key(user)) === text) localStorage.removeItem(unsavedKey(user))
    } catch (err) {
      if (err instanceof WireError && !err.transient) target.refused(err)
      else scheduleSend(RETRY_MS)
    }
  }
  watch(() => session.name, (user) => { if (user) void load(user) }, { immediate: true })
  useLink().on('up', () => void send())
  return save
}
