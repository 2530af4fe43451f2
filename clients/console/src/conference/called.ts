import { defineStore } from 'pinia'
import { computed, reactive } from 'vue'
import { useSession } from '../session/store'
import { now } from '../ui/time'
import { ringWhile } from '../voice/ringer'
import type { Conference, ID } from '../wire/types'
import { personOf } from './rules'
import { useConference } from './store'

/** How long a call to a conference rings. The banner stays. */
const RING_MS = 60000

/** The conferences to which this person is called, until they join or postpone. */
export const useCalled = defineStore('called', () => {
  const conference = useConference()
  const session = useSession()
  /** Postponed calls by the time of the call. A new call is shown again. */
  const postponed = reactive(new Map<ID, number>())
  const calledAt = (c: Conference): number => conference.attendees(c).find((a) => a.who === personOf(session.unit, session.name))?.called ?? 0
  /** The person who opens a conference is called as well, but is already on the way in. */
  const isOpener = (c: Conference): boolean => c.by === session.name && calledAt(c) === c.start
  const list = computed(() => conference.calling.filter((c) => postponed.get(c.id) !== calledAt(c) && !isOpener(c)))
  function putOff(c: Conference): void { postponed.set(c.id, calledAt(c)) }

  ringWhile(() => list.value.some((c) => now.value - calledAt(c) < RING_MS))
  session.whenOther(() => postponed.clear())
  return { list, putOff }
})
