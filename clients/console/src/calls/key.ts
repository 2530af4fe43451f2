import { useFloor } from '../floor/store'
import type { Talk } from '../wire/types'

/**
 * Returns a function that aims the talk key at a half-duplex call, so that words for one person don't go to a group.
 * Without a call the key returns to its former groups, unless the user has chosen others meanwhile.
 */
export function useCallKey(): (call: Talk | undefined) => void {
  const floor = useFloor()
  let aimedAt: Talk | undefined
  let before: Talk[] = []
  return (call) => {
    if (call === aimedAt) return
    if (aimedAt && floor.use(aimedAt).selected) floor.select(aimedAt, false)
    if (aimedAt && !floor.selected.length) for (const talk of before) if (floor.use(talk).listen) floor.select(talk, true)
    aimedAt = call
    before = floor.selected
    const deselectOthers = true
    if (call) floor.select(call, true, deselectOthers)
  }
}
