import { watch } from 'vue'
import { useFloor } from '../floor/store'
import { isProvisional } from '../record/provisional'
import { useLink } from '../session/link'
import { useSession } from '../session/store'
import { useVoice } from '../voice/store'
import type { Me } from '../wire/types'
import type { Phone } from './account'
import { useAccount } from './account'
import { keepAwake } from './awake'
import { reportBattery } from './battery'
import { usePhoneConference } from './calls/conference'
import { useLine } from './calls/line'
import { useFeed } from './feed'
import { useFilm } from './film'
import { useKeys } from './keys'
import { useInbox } from './inbox'
import { useMembership } from './membership'
import { followNodes } from './nodes'
import { useNotices } from './notices'
import { useOfflineTalk } from './offline'
import { useOutbox } from './outbox/store'
import { sendUnfinishedNotes } from './outbox/unfinished'
import { usePlace } from './place'
import { useRadio } from './radio'
import { useReporting } from './reporting'
import { repeatAfterRestore } from './restored'
import { useTabs } from './tabs'
import { talkBack } from './talkback'
import { network, width } from './width'
import { wipeAfterOwner } from './wipe'

/** Starts all that a phone's page does, and starts it anew when its session or its phone changes. */
export function run(): void {
  const [account, session, link, feed, outbox, floor, place] = [useAccount(), useSession(), useLink(), useFeed(), useOutbox(), useFloor(), usePlace()]
  // These stores start their watchers when they are first used.
  useRadio()
  useMembership()
  useInbox()
  useNotices()
  useReporting()
  useLine()
  useOfflineTalk()
  wipeAfterOwner()
  const tabs = useTabs()
  talkBack()
  void reportBattery()
  followNodes()
  repeatAfterRestore()
  account.open(location)
  window.addEventListener('hashchange', () => account.open(location))
  outbox.load().then(sendUnfinishedNotes).catch(() => undefined) // they stay for the next time
  void navigator.storage?.persist?.() // otherwise a full phone may evict unsent items
  // An event with an outbox item's ID shows that the site has the item. An alert also lists the IDs of
  // further key presses that were merged into it (`gathered`).
  feed.watch((ev) => {
    if (ev.gone) return
    const presses = ev.type === 'alert' ? ev.data?.gathered ?? [] : []
    for (const id of [ev.key, ...presses]) void outbox.arrived(id, isProvisional(ev))
  })
  window.addEventListener('online', outbox.kick)
  watch(() => account.phone, (phone, before) => {
    if (!phone) { if (before) shutDown(); return }
    session.me ??= offlineIdentity(phone) // until login: everything but talking works without the server
    outbox.own(phone.user)
    floor.start()
    place.begin()
    void feed.open(phone.user, phone.unit, phone.formerly).then(() => account.enter())
  }, { immediate: true })
  watch(() => session.phase, (phase) => {
    if (!tabs.active) return
    if (phase === 'login') { void account.enter(); return }
    if (phase === 'ready') link.start(feed.after)
  })
  watch(() => link.up, (up) => { if (up) void place.tellConsent() })
  watch(() => tabs.active, (active) => {
    if (!account.phone) return
    if (!active) { fallSilent(); return }
    floor.start()
    place.begin()
    void outbox.load() // the other tab may have left something
    if (session.phase === 'ready') link.start(feed.after); else void account.enter()
  })
  useKeys().listen()
  keepAudioAlive()
}

/** Gives up the link, the microphone, the camera and the keys. */
function fallSilent(): void {
  const [film, keys] = [useFilm(), useKeys()]
  film.hide()
  film.close()
  keys.headset(false)
  keys.dropButton()
  useLink().stop()
  useVoice().stop()
  usePlace().end()
  usePhoneConference().leave()
}

/** Stops everything when the phone's enrolment ends. */
function shutDown(): void {
  fallSilent()
  void keepAwake(false)
}

const offlineIdentity = (p: Phone): Me =>
  ({ user: { name: p.user, unit: p.unit, roles: [], revision: 0 }, unit: { number: p.unit, name: p.name, kind: 'person', revision: 0 }, rights: [] })

/** A locked screen or a telephone call takes the sound and the microphone away, and gives neither back by itself. */
function keepAudioAlive(): void {
  const voice = useVoice()
  const restoreAudio = () => {
    if (document.visibilityState !== 'visible' || voice.mic === 'unknown') return
    const track = voice.microphone()
    if (!voice.speaking && (!track || track.readyState === 'ended' || track.muted)) void voice.openMic()
    void voice.unblock()
  }
  document.addEventListener('visibilitychange', restoreAudio)
  window.addEventListener('pointerup', () => { if (voice.autoplayBlocked || voice.tones.blocked) void voice.unblock() })
  // After a change of network the connection may be dead. Ask for fast heartbeats to find out quickly.
  const net = network() as EventTarget | undefined
  net?.addEventListener?.('change', () => { width.forget(); useLink().pace(0) })
}
