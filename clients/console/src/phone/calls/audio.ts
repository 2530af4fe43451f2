import { ref, watch } from 'vue'
import { useFloor } from '../../floor/store'
import { useLink } from '../../session/link'
import { Again } from '../../wire/again'
import type { Talk } from '../../wire/types'

const RETRY_MS = 500
/** Other refusals may come from a node that is behind. */
const FINAL = ['removed', 'conference_locked', 'not_a_member', 'not_yours']

/**
 * Keeps the page in the conversation of a call or a conference, also at the next node. `mic` gives undefined if
 * people press a key there. The result says whether the server has seated the page.
 */
export function stayIn(talk: () => Talk | undefined, mic: () => boolean | undefined, refused: (why: string) => void) {
  const [floor, link] = [useFloor(), useLink()]
  const seated = ref(false)
  const retry = new Again(() => void join())
  // The server is told too, or it would take what the user says to a group by the talk key.
  const tellMic = () => { if (talk() && mic() !== undefined) link.tell('mic', { talk: talk(), on: mic() }) }

  async function join(): Promise<void> {
    const wanted = talk()
    if (!wanted || !link.up) return
    floor.uses[wanted] = { listen: false, selected: false, volume: 1, side: 'both' } // it is no scanned group
    const joining = link.ask('join', { talk: wanted, on: true })
    tellMic()
    try {
      await joining
      if (wanted === talk()) seated.value = true
      retry.done()
    } catch (err) {
      const why = (err as { reason?: string }).reason ?? ''
      if (wanted === talk() && FINAL.includes(why)) refused(why)
      else retry.after(RETRY_MS)
    }
  }
  watch([talk, () => link.up], ([current], [before]) => {
    seated.value = false
    if (before && before !== current) { floor.leave(before); delete floor.uses[before] }
    void join()
  })
  watch(mic, tellMic)
  watch(() => (seated.value && mic() ? talk() : undefined), (open, before) => {
    if (before && floor.micAt === before) floor.closeLine()
    if (open) floor.setOpenLine(true, open)
  })
  return seated
}
