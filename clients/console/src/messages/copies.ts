import { useRecord } from '../record/store'
import type { Message } from '../wire/types'

const COPY_WITHIN_MS = 10_000

/** An app sends a plea both to the duty room and to its group. A partner's device signs the latter inside the text. */
function isCopyOf(copy: Message, m: Message): boolean {
  const follows = copy.seq > m.seq && copy.at - m.at < COPY_WITHIN_MS
  if (!follows || !m.duty_room || !m.plea || !copy.plea || copy.exercise !== m.exercise) return false
  if (copy.attachments?.length || !copy.text.endsWith(m.text)) return false
  const { nameOf } = useRecord()
  return copy.from === m.from
    ? copy.text === m.text
    : `${nameOf(copy.from)} ${copy.text}` === `${nameOf(m.from)}：${m.text}`
}

/** Maps each message that is no copy to its copies. */
export function foldCopies(all: Message[]): Map<Message, Message[]> {
  const NEIGHBOURS = 20
  const [firsts, folded] = [[] as Message[], new Map<Message, Message[]>()]
  for (const m of [...all].sort((a, b) => a.at - b.at)) {
    const first = firsts.slice(-NEIGHBOURS).reverse().find((x) => x.from === m.from || isCopyOf(m, x))
    if (first && isCopyOf(m, first)) {
      folded.get(first)?.push(m)
    } else {
      firsts.push(m)
      folded.set(m, [])
    }
  }
  return folded
}
