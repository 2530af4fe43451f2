import { nextTick, watch } from 'vue'
import { WireError, get, put } from '../wire/http'
import { useLink } from './link'
import { useSession } from './store'
import type { Arrangement } from '../wire/types'

/** Waits for further changes, and sends only the last one. */
const SAVE_MS = 2000
/** The pause before a failed save is repeated. */
const AGAIN_MS = 20000

interface Arranged {
  text: () => string
  take: (text: string | null) => void
  /** The site refuses this content for good. */
  refused: (err: WireError) => void
}

/**
 * Keeps a user's arrangement of the console in this browser and at the site, so that it is there on any desk.
 * Returns a function that saves it after a change.
 */
export function keepArranged(name: string, of: Arranged): () => void {
  const session = useSession()
  const key = (user: string) => `guantong.${name}.${user}`
  /** This key exists while the site doesn't have this browser's version. */
  const unsaved = (user: string) => `${key(user)}.unsaved`
  let whose = ''
  let saving: ReturnType<typeof setTimeout> | undefined

  /** Uses this browser's version, then the site's, unless the last change made here is still unsent. */
  async function load(user: string): Promise<void> {
    whose = ''
    of.take(localStorage.getItem(key(user)))
    const before = of.text()
    if (localStorage.getItem(unsaved(user))) void send()
    else try {
      const { text } = await get<Arrangement>(`/me/arrangements/${name}`)
      if (text && session.name === user && of.text() === before) of.take(text)
    } catch { /* this browser's version stays */ }
    await nextTick()
    if (session.name === user) whose = user
  }
  function save(): void {
    const text = whose && of.text()
    if (!text || text === localStorage.getItem(key(whose))) return
    localStorage.setItem(key(whose), text)
    localStorage.setItem(unsaved(whose), '1')
    soon(SAVE_MS)
  }
  function soon(ms: number): void { clearTimeout(saving); saving = setTimeout(() => void send(), ms) }
  async function send(): Promise<void> {
    const user = session.name
    const text = user && localStorage.getItem(unsaved(user)) && localStorage.getItem(key(user))
    if (!text) return
    try {
      await put(`/me/arrangements/${name}`, { text })
      if (localStorage.getItem(key(user)) === text) localStorage.removeItem(unsaved(user))
    } catch (err) {
      if (err instanceof WireError && !err.transient) of.refused(err)
      else soon(AGAIN_MS)
    }
  }
  watch(() => session.name, (user) => { if (user) void load(user) }, { immediate: true })
  useLink().on('up', () => void send())
  return save
}
