import { watch } from 'vue'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { useDrafts, type Stored } from '../ui/drafts'
import { WireError } from '../wire/http'
import type { Outgoing } from './store'

const PREFIX = 'unsent '

type Kept = Pick<Outgoing, 'id' | 'draft' | 'at'> & { fault: string; reason: string }

/** A message that was still on its way when the page was closed has had no answer. */
function keptOf({ id, draft, at, error }: Outgoing): Kept {
  const { fault, reason } = error instanceof WireError ? error : { fault: 'broken', reason: 'page_closed' }
  return { id, draft, at, fault, reason }
}

/**
 * Keeps the messages that no node has accepted among the user's drafts. After a reload they wait for their writer,
 * since their words may be out of date. They keep their IDs, so that a retry sends nothing twice.
 */
export function keepUnsent(outgoing: Map<string, Outgoing>): void {
  const [drafts, record, session] = [useDrafts(), useRecord(), useSession()]
  const stored = () => [...drafts.texts].filter(([name]) => name.startsWith(PREFIX))

  watch(() => session.name, (user) => {
    for (const [, text] of user ? stored() : []) {
      const { id, draft, at, fault, reason } = (JSON.parse(text) as Stored).value as Kept
      if (!outgoing.has(id)) outgoing.set(id, { id, draft, at, error: new WireError(fault, reason), trying: false })
    }
  }, { immediate: true, flush: 'sync' })

  watch(() => [...outgoing.values()].filter((out) => !out.held).map(keptOf), (unsent) => {
    for (const [name] of stored()) if (!unsent.some(({ id }) => name === PREFIX + id)) drafts.put(name)
    for (const value of unsent) drafts.put(PREFIX + value.id, JSON.stringify({ at: value.at, value } satisfies Stored))
  })

  // The site may have had a message whose answer was lost.
  watch(() => [...outgoing.values()].filter((out) => out.error && record.messages.has(out.id)), (arrived) => {
    for (const { id } of arrived) outgoing.delete(id)
  }, { immediate: true })
}
