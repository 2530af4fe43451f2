import { i18n } from '../i18n'
import { dotted, some, type Matter, type Source } from '../queue/matter'
import { useQueue } from '../queue/store'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { go } from '../ui/view'
import type { Message, Num } from '../wire/types'
import { useOutside } from './outside'
import { useMessages } from './store'
import { textOf } from './text'

const { t } = i18n.global

/** The rows of this user's own messages: those that weren't sent, and those that the server's queue doesn't ask for. */
export function useOwnMessageMatters(): Source {
  const [messages, record, queue, session] = [useMessages(), useRecord(), useQueue(), useSession()]
  const outside = useOutside()
  const opens = (thread: Num, testid?: string) =>
    ({ label: t('queue.open'), testid, run: () => { messages.open(thread); go('messages') } })
  const unsentRow = (threads: Num[]): Matter => ({
    id: 'unsent', rank: 'text', tone: 'waiting', title: t('messages.unsent', { n: threads.length }),
    line: [...new Set(threads)].map(record.nameOf).join('、'), next: opens(threads[0], 'unsent'),
  })
  const unreadRow = (list: Message[], pressing: boolean): Matter => ({
    id: `messages-${pressing ? 'pressing' : 'unread'}`, rank: pressing ? 'text' : 'other', tone: pressing ? 'waiting' : 'plain',
    title: t(pressing ? 'messages.pressing' : 'messages.unread_n', list.length), since: list[0].at,
    line: dotted(record.nameOf(list[0].from), textOf(list[0])), next: opens(messages.threadsOf(list[0])[0]),
  })
  const liftedRow = (m: Message): Matter => ({
    id: m.id, rank: 'order', tone: 'waiting', readFirst: true, title: t('order.lifted'), line: textOf(m), since: m.at,
    exercise: m.exercise, next: opens(messages.threadsOf(m)[0]),
  })
  /** Another site's order comes as a flash message. */
  const orderRow = (m: Message): Matter => ({
    ...queue.idsOf(m.order ?? m.id), rank: 'own', tone: 'life', readFirst: true, since: m.at,
    title: dotted(m.order && t('order.title'), outside.senderOf(m)), line: textOf(m),
    next: { label: t('queue.confirm'), testid: 'outside-read', run: () => outside.read(m) },
    actions: [{ ...opens(messages.threadsOf(m)[0], 'help-open'), label: t('messages.help_open') }],
    attrs: { 'data-testid': `outside-${m.id}` },
  })
  /** An order's message has the order's row. */
  function hasNoRow(m: Message): boolean {
    return !queue.itemOf(m.id) && !outside.unread.includes(m) && ![...record.rollcalls.values()].some((r) => r.message === m.id)
  }
  function rows(): Matter[] {
    const urgent = [...new Set([...messages.flashes, ...messages.unsigned])].filter(hasNoRow)
    const pressing = urgent.filter((m) => !m.calls_off)
    // A dispatcher's queue has the texts that need a reader, and the groups count the rest.
    const unread = (session.has('talk_anywhere') ? [] : [...record.messages.values()])
      .filter((m) => messages.unread(m) && !urgent.includes(m) && hasNoRow(m))
    return some(messages.unsentIn.length && unsentRow(messages.unsentIn), ...urgent.filter((m) => m.calls_off).map(liftedRow),
      ...outside.orders.map(orderRow),
      pressing.length && unreadRow(pressing, true), unread.length && unreadRow(unread, false))
  }
  return { rows }
}
