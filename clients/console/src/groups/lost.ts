import { watch } from 'vue'
import { useFloor } from '../floor/store'
import { i18n } from '../i18n'
import { useRecord } from '../record/store'
import { toast } from '../ui/toast'
import type { Talk } from '../wire/types'

/** The notice stays this long, because a group may expire while nobody looks at the screen. */
const NOTICE_MS = 60000

/** Takes a group out of the selection, with a notice, when it has ended or this person is shut out of it. */
export function dropLostGroups(): void {
  const floor = useFloor()
  const record = useRecord()
  /** The record forgets a deleted group's name before the notice needs it. */
  const names = new Map<Talk, string>()
  watch(() => floor.selected.map((talk) => [talk, record.groups.get(Number(talk))?.name] as const), (now) => {
    for (const [talk, name] of now) if (name) names.set(talk, name)
  }, { immediate: true })

  // Other refusals may be temporary, such as those of a busy server.
  const isShutOut = (talk: Talk) => floor.refused.get(talk) === 'not_a_member'
  const hasEnded = (talk: Talk) => record.loaded && !record.groups.has(Number(talk))
  const isHeardGroup = (talk: Talk) => !talk.startsWith('call:') && floor.use(talk).listen
  const mustDrop = (talk: Talk) => hasEnded(talk) || (isShutOut(talk) && floor.use(talk).selected)
  const lost = () => [...floor.refused.keys()].filter((talk) => isHeardGroup(talk) && mustDrop(talk))

  // This runs after the other watchers, since leaving a group forgets why it was refused.
  watch(lost, (talks) => {
    for (const talk of talks) {
      const notice = i18n.global.t(isShutOut(talk) ? 'folders.shut_out' : 'folders.ended', { name: names.get(talk) ?? talk })
      if (floor.use(talk).selected) toast(notice, 'warn', NOTICE_MS)
      names.delete(talk)
      void floor.listen(talk, false)
    }
  }, { flush: 'post' })
}
