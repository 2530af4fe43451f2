import { span } from '../../ui/time'
import { useFeed } from '../feed'
import { shownText } from '../text'
import { words } from '../words'
import type { Entry } from './entries'

export const seconds = (ms: number): string => `${Math.max(1, Math.round(ms / 1000))}″`

export function authorOf({ mine, message, burst, call }: Entry): string {
  if (mine) return words.value.write.me
  return message ? useFeed().senderOf(message.from, message.at) : burst?.name ?? call?.from_name ?? ''
}

/** An entry in words. */
export function textOf({ mine, message, burst, call }: Entry): string {
  const w = words.value
  if (message) return shownText(message)
  if (burst) return `[${w.write.note}] ${seconds(burst.duration_ms)}`
  if (!call?.answered) return mine ? w.call.unanswered : w.call.missed
  const ms = call.end - call.answered
  return ms < 1000 ? w.call.answered : w.call.lasted(span(ms)) // the answer ends a roll-call's call
}
