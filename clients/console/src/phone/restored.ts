import { watch } from 'vue'
import { useSession } from '../session/store'
import type { Alert, Message, Num } from '../wire/types'
import { useAccount } from './account'
import { useAsked } from './asked'
import { useFeed } from './feed'
import type { Task } from './outbox/item'
import { useOutbox } from './outbox/store'

/** A unit's open calls for help that a backup may lack, as tasks that send them again. */
function lostCalls(unit: Num, backup: number, alerts: Alert[], messages: Message[]): Task[] {
  const open = alerts.filter((a) => a.unit === unit && a.state !== 'cleared')
  const unread = messages.filter((m) => m.from === unit && m.plea && !m.plea.read_by && m.text)
  return [
    ...open.filter((a) => (a.came ?? a.raised) >= backup || a.state === 'raised')
      .map(({ group, lat, lon }): Task => ({ kind: 'alert', group, lat, lon })),
    ...unread.filter((m) => m.at >= backup)
      .map(({ to, text, precedence }): Task => ({ kind: 'message', to, text, precedence, files: 0, fit: false })),
  ]
}

/** A restored site has lost what this phone told it after the backup, so the phone repeats what matters. */
export function repeatAfterRestore(): void {
  const [account, asked, feed, outbox, session] = [useAccount(), useAsked(), useFeed(), useOutbox(), useSession()]
  watch(() => feed.incarnation, (_, before) => {
    if (!before) return
    const backup = session.site?.restore?.backup ?? 0
    for (const task of lostCalls(account.unit, backup, feed.dropped.alerts, feed.dropped.messages)) void outbox.write(task)
    asked.forget()
  }, { flush: 'sync' })
}
