import { lacksParty } from '../../calls/alone'
import { useFloor } from '../../floor/store'
import type { IconName } from '../../ui/icons'
import { now, span } from '../../ui/time'
import { useVoice } from '../../voice/store'
import type { CallInfo, Conference } from '../../wire/types'
import { useAccount } from '../account'
import { chatOfCall } from '../chat/entries'
import type { ChatKind } from '../chat/store'
import { useChats } from '../chat/store'
import { useFeed } from '../feed'
import { causeOf, reasonOf } from '../reasons'
import { words } from '../words'
import { usePhoneCalls } from './calls'
import { usePhoneConference } from './conference'

export interface Key { id: string; label: string; icon: IconName; press: () => void; on?: boolean; disabled?: boolean }
/** What the line shows in one of its states. `numbers`: it offers telephone numbers, since nobody answers. */
export interface Face {
  id: string; kind: ChatKind; name: string; state: string; keys: Key[]
  hint?: string; rings?: boolean; drill?: boolean; numbers?: boolean
}

const OVERDUE_MS = 20e3
const w = () => words.value.call
const accept = (label: string, press: () => void): Key => ({ id: 'answer', label, icon: 'phone', press })
const end = (label: string, press: () => void): Key => ({ id: 'hang', label, icon: 'hang', press })
const micKey = (on: boolean, press: () => void): Key =>
  ({ id: 'mic', label: on ? w().mic_on : w().mic_off, icon: on ? 'mic' : 'unmiked', on, press })
const endsOther = () => (usePhoneCalls().own || usePhoneConference().joined ? w().ends_other : '')

function partyOf(c: Partial<CallInfo>): Pick<Face, 'kind' | 'name' | 'drill'> {
  const [me, chats] = [useAccount().unit, useChats()]
  const chat = chatOfCall(c, me)
  const name = (c.from !== me && (c.from_name || c.digits)) || chats.nameOf(chat)
  return { name, kind: c.outside ? 'person' : chats.kindOf(chat), drill: !!c.exercise }
}
/** Why speech doesn't get through, if it doesn't. */
function trouble(seated: boolean): string | undefined {
  const { canTalk } = useVoice()
  if (canTalk !== true) return causeOf(canTalk)
  return seated ? undefined : causeOf('media_down')
}

export function ringing(c: CallInfo, answer: () => void): Face {
  const group = useFeed().groups.get(c.group ?? 0)?.name
  return {
    ...partyOf(c), id: `rings ${c.id}`, rings: true, state: c.group ? w().roll_call : w().incoming,
    hint: c.group ? group : endsOther(),
    keys: [end(w().refuse, () => usePhoneCalls().hang(c.id)), accept(c.group ? w().present : w().answer, answer)],
  }
}

export const invited = (c: Conference, enter: () => void, putOff: () => void): Face => ({
  id: `rings ${c.id}`, rings: true, kind: 'group', name: c.name, state: w().invited,
  hint: endsOther(), keys: [end(w().later, putOff), accept(w().join, enter)],
})

export function inCall(): Face | undefined {
  const calls = usePhoneCalls()
  const c = calls.own
  if (!c && !calls.dialling) return undefined
  const party = partyOf(c ?? { from: useAccount().unit, to: calls.dialling })
  const face = { ...party, id: 'call', keys: [end(w().hang, () => calls.hang())] }
  if (c?.state === 'held' || c?.away === 'holding') return { ...face, state: w().held }
  if (c?.state !== 'answered') {
    const numbers = !!c && party.kind === 'duty' && now.value - c.since > OVERDUE_MS
    return { ...face, state: trouble(true) ?? w().calling, numbers }
  }
  const state = trouble(calls.seated)
    ?? (lacksParty(c) ? w().alone : w().talking(span(Math.max(0, now.value - c.since))))
  if (c.floor) return { ...face, state, hint: w().by_key }
  return { ...face, state, keys: [micKey(!calls.muted, () => { calls.muted = !calls.muted }), ...face.keys] }
}

export function inConference(): Face | undefined {
  const conference = usePhoneConference()
  const { joined: c, mic, silenced } = conference
  if (!c) return undefined
  const [speaker, hand] = [useFloor().states.get(String(c.group))?.name, !!conference.me?.hand.on]
  const toggleHand = () => conference.raiseHand(!hand)
  const micAdvice = mic ? '' : w().open_mic
  const advice = c.away?.length ? w().sites_away(c.away.length) : micAdvice
  return {
    id: c.id, kind: 'group', name: c.name, hint: silenced ? w().silenced : advice,
    state: trouble(conference.seated) ?? (speaker ? `${speaker} ${words.value.talk.says}` : w().in_conference),
    keys: [
      { ...micKey(mic, () => { conference.mic = !mic }), disabled: silenced },
      { id: 'hand', label: hand ? w().hand_up : w().hand, icon: 'hand', on: hand, press: toggleHand },
      end(w().leave, conference.leave),
    ],
  }
}

export function failed(): Face | undefined {
  const [calls, conference] = [usePhoneCalls(), usePhoneConference()]
  const why = (calls.failure ?? conference.ejected)?.why
  if (!why) return undefined
  const party = calls.failure ? partyOf(calls.failure.call) : { kind: 'group' as const, name: conference.ejected!.name }
  const press = () => { calls.failure = conference.ejected = undefined }
  return {
    ...party, id: 'failed', state: w().why[why] ?? w().failed(reasonOf(why)), numbers: party.kind === 'duty',
    keys: [{ id: 'close', label: words.value.close, icon: 'close', press }],
  }
}
