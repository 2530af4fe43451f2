import { defineStore } from 'pinia'
import { computed, ref, watch } from 'vue'
import { useFloor } from '../floor/store'
import { i18n } from '../i18n'
import { usePeople } from '../people/store'
import { useRecord } from '../record/store'
import { useLink } from '../session/link'
import { useSession } from '../session/store'
import { toast } from '../ui/toast'
import { WireError, get, post } from '../wire/http'
import type { Attendee, Conference, ConferenceDeed, ConferenceInfo, ID, Indication, Minute, Num } from '../wire/types'
import { isDialled, named, oneRowEach } from './mobiles'
import { isThere, mayLead, people, personOf, pictures } from './rules'
import { useFilm } from '../video/film'
import { useVideo } from '../video/store'
import { Word } from './word'

function hasUnansweredCall(a: Attendee): boolean {
  const calledAt = a.called
  if (!calledAt || a.removed.on || isThere(a)) return false
  return !a.stays.some((stay) => stay.came > calledAt)
}

/** The site's conferences (会商), and the one that this page has joined. */
export const useConference = defineStore('conference', () => {
  const record = useRecord()
  const session = useSession()
  const floor = useFloor()
  const link = useLink()
  const book = usePeople()
  const video = useVideo()
  const film = useFilm() // this console's own camera and screen
  /** The ID of the conference on the screen; it may be over, or not joined. */
  const shownID = ref<ID>('')
  const entering = ref(false)

  const all = computed(() => [...record.conferences.values()].sort((a, b) => b.start - a.start))
  const running = computed(() => all.value.filter((c) => !c.end))
  const talkOf = (c: Conference) => floor.numberTalk(c.group)
  const isIn = (c: Conference) => !c.end && floor.use(talkOf(c)).listen
  /** The conference that this page has joined. */
  const joined = computed(() => running.value.find(isIn))
  const mic = computed(() => all.value.some((c) => talkOf(c) === floor.micAt))
  const shownConference = computed(() => record.conferences.get(shownID.value))
  const ownerOf = (digits: string) => book.byMobile.get(digits)
  const attendees = (c: Conference): Attendee[] =>
    [...record.attendees.values()].filter((a) => a.conference === c.id).map((a) => named(a, ownerOf))
  watch(() => link.up && [...record.attendees.values()].some(isDialled), (needsBook) => {
    if (needsBook) book.load().catch(() => undefined) // without the address book, mobiles stay numbers
  }, { immediate: true })
  const minutes = (c: Conference): Minute[] => [...record.minutes.values()].filter((m) => m.conference === c.id)
  const state = computed(() => (shownConference.value ? floor.states.get(talkOf(shownConference.value)) : undefined))
  const persons = computed(() => (shownConference.value
    ? people(shownConference.value, attendees(shownConference.value), state.value?.seats ?? [])
    : []))
  const rows = computed(() => oneRowEach(persons.value, ownerOf))
  const isMe = (a: Attendee): boolean => a.who === personOf(session.unit, session.name)
  const me = computed(() => persons.value.find(isMe))
  const leads = computed(() => !!shownConference.value && !shownConference.value.end
    && mayLead(shownConference.value, session.unit, session.name, session.has('admit_call')))
  /** The current or last speaker. The large picture doesn't change during short pauses. */
  const speaker = ref<Num>(0)
  const speakerName = computed(() => state.value?.name ?? '')
  watch(() => state.value?.talker, (n) => { if (n) speaker.value = n })
  const presentUnits = () => persons.value.filter((p) => p.there).map((p) => p.unit ?? 0)
  /** The video sources on the stage. */
  const shots = computed(() => (shownConference.value && isIn(shownConference.value)
    ? pictures(shownConference.value, [...video.sources.values()], presentUnits(), speaker.value)
    : []))
  /** The conferences to which this person was called and hasn't come. */
  const calling = computed(() => running.value.filter((c) => !isIn(c)
    && attendees(c).some((a) => a.unit === session.unit && hasUnansweredCall(a))))

  /** The sequence number of each object's last event. A reply that was requested before that event is stale. */
  const lastEventSeq = new Map<string, number>()
  let eventSeq = 0
  record.watch((ev) => { if (ev.type === 'conference' || ev.type === 'attendee') lastEventSeq.set(ev.key, ++eventSeq) })
  async function load(c: Conference): Promise<void> {
    const seqAtRequest = eventSeq
    const isStale = (key: string) => (lastEventSeq.get(key) ?? 0) > seqAtRequest
    const info = await get<ConferenceInfo>(`/conferences/${c.id}`)
    if (!isStale(c.id)) record.conferences.set(c.id, info.conference)
    for (const a of info.attendees) if (!isStale(`${a.conference}/${a.who}`)) record.attendees.set(`${a.conference}/${a.who}`, a)
    for (const m of info.minutes) record.minutes.set(m.id, m)
  }
  function show(c: Conference): void { shownID.value = c.id; void load(c).catch(() => undefined) }

  /**
   * The microphone starts closed: open microphones of several consoles in one room would howl. It closes for a call
   * too, since the page says that it is off.
   */
  async function enter(c: Conference): Promise<void> {
    if (joined.value && joined.value.id !== c.id) leave(joined.value)
    floor.closeLine()
    floor.setOpenLine(false, talkOf(c))
    show(c)
    entering.value = true
    await floor.listen(talkOf(c), true).finally(() => { entering.value = false })
    const refused = floor.refused.get(talkOf(c))
    if (refused) { // don't show the conference to somebody who neither hears nor is heard
      void floor.listen(talkOf(c), false)
      throw new WireError('not_allowed', refused)
    }
  }
  function leave(c: Conference): void {
    film.withdraw(c.group)
    void floor.listen(talkOf(c), false)
  }
  /** Opens or closes the microphone. An open one needs no talk key. */
  function openMic(on: boolean): void {
    if (joined.value) floor.setOpenLine(on, talkOf(joined.value))
    else if (mic.value) floor.closeLine() // the conference has ended
  }
  const act = (c: Conference, d: ConferenceDeed) => post<Conference>(`/conferences/${c.id}/acts`, d)

  // Tells this person when the chair lets them speak, and closes the microphone when the chair mutes them.
  const turnNotifier = new Word((a) => a.conference === joined.value?.id && isMe(a), () => openMic(false))
  watch(() => me.value?.silent, (silent) => { if (silent && mic.value) openMic(false) }) // muted while this page was away

  session.whenOther(() => { shownID.value = ''; turnNotifier.forget() }) // another user logs in
  // The server doesn't expect an open microphone after the next log-in.
  watch(() => session.phase, (p) => { if (p !== 'ready') openMic(false) })
  /** At another node the page joins again and restores the microphone. */
  link.on('up', () => { if (joined.value) { openMic(mic.value); show(joined.value) } })
  link.on('floor', (m) => {
    const i = m as unknown as Indication // the server's message about a floor
    // The shown conference counts too, since it may just have ended.
    const c = [...running.value, shownConference.value].find((x) => x && talkOf(x) === i.talk)
    if (!c) return
    turnNotifier.take(i)
    if (i.kind === 'ended') handleEjection(c, i.cause)
  })
  function handleEjection(c: Conference, cause: unknown): void {
    openMic(false)
    film.withdraw(c.group)
    floor.change(talkOf(c), { listen: false, selected: false })
    const key = `conference.gone.${cause}`
    toast(i18n.global.te(key) ? i18n.global.t(key) : i18n.global.t('conference.over'), 'warn')
  }
  /**
   * After a removal that this page missed, joining again is refused and the page must leave. Other refusals
   * are ignored: a node that is behind may wrongly report a conference as over.
   */
  watch(() => (joined.value && !entering.value ? floor.refused.get(talkOf(joined.value)) : undefined), (why) => {
    if (joined.value && (why === 'removed' || why === 'conference_locked' || why === 'not_a_member')) handleEjection(joined.value, why)
  })
  // Runs when the set of running conferences changes.
  watch(() => running.value.map((c) => c.id).join(), () => {
    // Load them to learn who takes part, and whether this person is called.
    for (const c of running.value) if (c.id !== shownID.value) void load(c).catch(() => undefined)
    // Leave the conferences that ended while this page was disconnected.
    for (const c of all.value) {
      if (c.end && floor.use(talkOf(c)).listen) {
        floor.setOpenLine(false, talkOf(c))
        floor.change(talkOf(c), { listen: false, selected: false })
        film.withdraw(c.group)
      }
    }
    const c = joined.value
    if (c && !shownID.value) { show(c); openMic(false) } // the page was reloaded
  })

  return {
    all, held: running, now: joined, shown: shownID, current: shownConference, mic, state, persons, rows, me, leads,
    speaker, speakerName, shots, calling, isIn, attendees, minutes, load, show, enter, leave, openMic, act,
  }
})
