import { useFloor } from '../floor/store'
import { now } from '../ui/time'
import type { CallInfo } from '../wire/types'

/** The time that both parties have to connect their sound. */
const JOINING_MS = 2000

/** The key of the text for lacksParty. */
export const whyAlone = (c: CallInfo): string => (c.away === 'holding' ? 'calls.far_holds' : 'calls.alone')

/** Whether one party of an answered call hears nothing, for example because their page has gone. */
export function lacksParty(c: CallInfo): boolean {
  const talk = useFloor().states.get(c.talk ?? '')
  const hearing = (talk?.hearing ?? 0) + Number(!!c.floor && !!talk?.burst) // a key's holder isn't counted
  if (c.state === 'in_group') return !!c.away
  return c.state === 'answered' && (!!c.away || (hearing === 1 && now.value - c.since > JOINING_MS))
}
