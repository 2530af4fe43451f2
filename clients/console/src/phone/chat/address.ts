import { isDutyRoom } from '../../record/find'
import { now } from '../../ui/time'
import type { Num } from '../../wire/types'
import { useAccount } from '../account'
import { useEmergency } from '../emergency'
import { useFeed } from '../feed'
import { dutyRoom, otherSite } from '../origin'
import { useRadio } from '../radio'

/** After this time the position that wrote may be empty, so the whole duty room gets the answer. */
const ANSWERED_WITHIN_MS = 30 * 60000

/** Who gets what the user writes in a conversation. */
export function useAddress() {
  const [feed, account, radio, emergency] = [useFeed(), useAccount(), useRadio(), useEmergency()]
  const duty = () => dutyRoom(account.unit)
  /** The position of our site that has lately written to the user. It outlasts a change of shift. */
  const askingPosition = (): Num | undefined => [...feed.messages.values()]
    .filter((m) => m.from_position && !otherSite(m.from_position, account.unit) && m.from !== account.unit
      && m.to.includes(account.unit) && now.value - m.at < ANSWERED_WITHIN_MS)
    .sort((a, b) => b.hlc - a.hlc).at(0)?.from_position
  const isLost = (chat: Num) => feed.formerGroups.has(chat) && !feed.groups.has(chat)
  /** The duty room stands in for a group that the user has lost. */
  const partner = (chat: Num): Num => (!chat || isLost(chat) ? duty() : chat)

  /**
   * Those who get it besides: a rescue's group, and the duty room if the user is calling for help or the person
   * is at another site, which may be cut off.
   */
  function copies(chat: Num): Num[] {
    const to = partner(chat)
    const rescue = radio.helpers ?? radio.helping
    const needsDesk = !feed.groups.has(to) && ((!!otherSite(to, account.unit) && !isDutyRoom(to)) || (!!emergency.progress && !rescue))
    return [...rescue ? [rescue] : [], ...needsDesk ? [duty()] : []].filter((n) => n !== to)
  }
  function recipients(chat: Num): Num[] {
    const all = [chat === duty() ? askingPosition() ?? chat : partner(chat), ...copies(chat)]
    return all.length === 1 && all[0] === duty() ? [] : all // without recipients the duty room gets it
  }
  return { isLost, partner, copies, recipients }
}
