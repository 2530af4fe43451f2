import { defineStore } from 'pinia'
import { ref, shallowReactive } from 'vue'
import { i18n } from '../i18n'
import { useLink } from '../session/link'
import { explain } from '../ui/fault'
import type { ID, Num } from '../wire/types'
import type { Which } from './camera'
import { cameras, openCamera, otherCamera } from './camera'
import type { What } from './session'
import { useVideo } from './store'

/** A camera or screen that this page sends. only: it was started for this conference and ends with it. */
export interface Film { what: What; groups: Num[]; track: MediaStreamTrack; only?: Num; source?: ID; fault?: unknown }

/** Asks the browser for a camera's or screen's stream. test/compat/handled.ts refers to this name. */
const asked: Record<What, (which: Which) => Promise<MediaStream>> = {
  camera: openCamera,
  screen: () => navigator.mediaDevices.getDisplayMedia({ video: { frameRate: { ideal: 10 } }, audio: false }),
}

const DEFAULT_DEVICE = ''
const faults: Record<string, string> = { NotAllowedError: 'denied', NotFoundError: 'missing', OverconstrainedError: 'missing', NotReadableError: 'busy' }
/** Explains why a camera or screen doesn't start. Empty if the user cancelled the screen's dialog. */
export function filmFault(what: What, err: unknown): string {
  const name = err instanceof DOMException || err instanceof Error ? faults[err.name] : undefined
  if (!name) return explain(err)
  if (what === 'screen') return name === 'denied' ? '' : i18n.global.t('video.film.no_screen')
  return i18n.global.t(`video.film.${name}`)
}

/** This desk's camera and screen. They stay on the air on every page and node until somebody ends them. */
export const useFilm = defineStore('film', () => {
  const video = useVideo()
  const link = useLink()
  const films = shallowReactive(new Map<What, Film>())
  const releaseConnection = new Map<What, () => void>()
  /** The browser is asking for permission. A second click must not open a second, unstoppable camera. */
  const asking = new Set<What>()
  /** There is another camera to switch to. */
  const several = ref(false)
  let logouts = 0

  /** Whether a film was neither stopped nor restarted meanwhile. Each start makes a new `groups` array. */
  const isCurrent = (f: Film): boolean => films.get(f.what)?.groups === f.groups
  /** Sends the track, and tells the server which groups may see it. */
  async function announce(f: Film): Promise<void> {
    try {
      await video.send(f.what, f.track)
      const source = String((await link.ask('film', { what: f.what, groups: f.groups })).source)
      if (isCurrent(f)) films.set(f.what, { ...f, source, fault: undefined })
    } catch (fault) { if (isCurrent(f)) films.set(f.what, { ...f, fault }) }
  }

  /** Starts sending, or changes the groups that see it. Fails if the browser or the user refuses. */
  async function start(what: What, groups: Num[], device = DEFAULT_DEVICE, only?: Num): Promise<void> {
    if (asking.has(what)) return
    const track = films.get(what)?.track ?? await open(what, { device })
    if (track) await show({ what, groups: [...groups], track, only })
  }
  async function show(film: Film): Promise<void> {
    const { what, track } = film
    track.contentHint = what === 'screen' ? 'detail' : 'motion'
    track.onended = () => stop(what) // unplugged, or ended by the browser's own button
    films.set(what, film)
    if (!releaseConnection.has(what)) releaseConnection.set(what, video.hold())
    await announce(film)
  }
  /** Switches to another camera. Phones open only one at a time, so the current one stops first. */
  async function turn(): Promise<void> {
    const f = films.get('camera')
    if (!f || asking.has('camera')) return
    const which = await otherCamera(f.track)
    if (!isCurrent(f)) return
    f.track.onended = null
    f.track.stop()
    try {
      const track = await open('camera', which)
      if (track && isCurrent(f)) await show({ ...f, track })
      else track?.stop() // the user pressed Stop while the camera was opening
    } catch (err) { stop('camera'); throw err }
  }
  async function open(what: What, which: Which): Promise<MediaStreamTrack | undefined> {
    const logoutsBefore = logouts
    asking.add(what)
    try {
      const track = (await asked[what](which)).getVideoTracks()[0]
      if (what === 'camera') several.value = (await cameras()).length > 1
      if (logoutsBefore === logouts) return track
      track.stop() // the user logged out while the browser was asking for permission
      return undefined
    } finally { asking.delete(what) }
  }

  /** Shares the camera or screen with a conference, and starts it if necessary. */
  async function share(what: What, conference: Num): Promise<void> {
    const f = films.get(what)
    await start(what, [...(f?.groups ?? []), conference], DEFAULT_DEVICE, f ? f.only : conference)
  }
  /** Stops sharing one film, or all, with a conference. A film that was started only for that conference ends. */
  function withdraw(conference: Num, what?: What): void {
    for (const f of [...films.values()]) {
      if ((what && f.what !== what) || !f.groups.includes(conference)) continue
      const groups = f.groups.filter((g) => g !== conference)
      if (f.only === conference && !groups.length) stop(f.what)
      else void start(f.what, groups, DEFAULT_DEVICE, f.only)
    }
  }
  function stop(what: What): void {
    films.get(what)?.track.stop()
    films.delete(what)
    link.tell('unfilm', { what })
    void video.send(what, null)
    releaseConnection.get(what)?.()
    releaseConnection.delete(what)
  }

  /** Ends everything at log-out. */
  function end(): void { logouts++; for (const what of [...films.keys()]) stop(what) }

  video.whenReady(() => { for (const f of films.values()) void announce(f) })
  link.on('video_rate', (m) => video.limit(m.what as What, Number(m.layer), Number(m.bps)))

  return { films, several, start, turn, share, withdraw, stop, end }
})
