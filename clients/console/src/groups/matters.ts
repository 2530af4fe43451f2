import { computed, h } from 'vue'
import { useDeliveries } from '../delivery/store'
import { reachWords } from '../delivery/summary'
import FileButton from '../duty/FileButton.vue'
import { i18n } from '../i18n'
import { realMarks } from '../plans/marked'
import { dotted, some, type Action, type Matter, type Source } from '../queue/matter'
import { useQueue } from '../queue/store'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { ask } from '../ui/ask'
import { now } from '../ui/time'
import { useWarnings } from '../warnings/store'
import { writerOf } from '../warnings/words'
import { post } from '../wire/http'
import type { RollCall } from '../wire/types'
import { hasPeopleToCall, useCallLists } from './call_lists'
import { cutOffFrom, sitesLacking } from './cutoff'
import { nameOfOrder } from './order_name'
import OrderList from './OrderList.vue'
import { MAX_ENTRIES, asks, groupsOf, reached, standingOrders, totalsOf } from './orders'
import { useOpenOrders } from './unrecorded'

const MINUTE_MS = 60e3
const { t } = i18n.global

async function callOff(r: RollCall): Promise<void> {
  const question = some(!r.site && cutOffFrom(groupsOf(r)),
    t(r.site ? 'order.call_off_here' : 'order.call_off_sure', { order: nameOfOrder(r) }))
  if (await ask(question.join('\n'), t('order.call_off'), true)) await post(`/orders/${r.id}/call-off`, {})
}

/** A row for each order, from when it is given until it is called off. */
export function useOrderMatters(): Source {
  const [record, session, queue, orders] = [useRecord(), useSession(), useQueue(), useOpenOrders()]
  const [deliveries, warnings] = [useDeliveries(), useWarnings()]
  const minute = computed(() => Math.floor(now.value / MINUTE_MS) * MINUTE_MS)
  const closed = () => standingOrders(record.watched, minute.value).filter((r) => r.end && !orders.isUnrecorded(r.id))
  const shown = () => [...orders.open, ...closed()]
  const isAsking = (r: RollCall) => !r.end || asks(r, minute.value)
  const callLists = useCallLists(() => shown().filter((r) => isAsking(r) && !orders.isUnrecorded(r.id)).map((r) => r.id))
  deliveries.followAll(() => shown().map((r) => r.id))

  /** "All have confirmed" comes only from the delivery's summary: the list has only the people known here. */
  function progress(r: RollCall): { open: number; done: boolean; sites: string; words: string } {
    const summary = deliveries.summaries.get(r.id)
    const { meant: all, confirmed, moved = 0, reporters } = totalsOf(r, summary)
    const open = all - confirmed
    const orMore = r.called.length >= MAX_ENTRIES && !summary ? '+' : ''
    const done = !open && !!summary?.done
    const words = open ? t('order.some', { n: open + orMore, all: all + orMore }) : done && t('order.all', { all })
    return { open, done, sites: sitesLacking(summary), words: dotted(words, !!reporters && t('order.moved', { n: moved })) }
  }

  /** Closes the order's list, or ends the calls that have outlasted it. For another site's order, only ours end. */
  async function closeList(r: RollCall): Promise<void> {
    const { sites, words } = progress(r)
    const question = some(dotted(sites, words), r.site && reachWords.value.order.endOwnList, t('order.end_sure'))
    const path = r.end ? `/notices/${callLists.runningFor(r)?.id}/stop` : `/roll-calls/${r.id}/stop`
    if (await ask(question.join('\n'), t('order.end'), true)) await post(path, {})
  }

  function calling(r: RollCall, open: number): Action | false {
    const list = callLists.runningFor(r)
    if (list) return { label: t('order.call_list'), run: () => warnings.show(list.id, 'callboard') }
    return warnings.writes && isAsking(r) && !orders.isUnrecorded(r.id) && hasPeopleToCall(r, open)
      && { label: t('order.call_all'), testid: 'order-call-all', run: () => callLists.start(r) }
  }

  function row(r: RollCall): Matter {
    const [{ open, done, sites, words }, unrecorded] = [progress(r), orders.isUnrecorded(r.id)]
    const groups = reached(groupsOf(r), record.patchOf).map(record.nameOf).join('、')
    const faults = r.end ? '' : dotted(r.unheard && t('order.unheard'), r.unwritten && t('order.unwritten'),
      unrecorded && t('order.unrecorded'))
    const isCalling = !r.end || !!callLists.runningFor(r)
    const close = isCalling && session.has('admit_call')
      && { label: t('order.end'), testid: 'order-end', run: () => closeList(r) }
    const lift = session.has('talk_anywhere') && !unrecorded
      && { label: t('order.call_off'), testid: 'order-call-off', run: () => callOff(r) }
    const next = (isCalling && calling(r, open)) || (r.end ? lift : done && close) || undefined
    return {
      ...queue.idsOf(r.id), rank: !isCalling || !(open || sites || faults) ? 'standing' : 'order',
      tone: open || sites || faults ? 'waiting' : 'plain', since: r.start, exercise: r.exercise, marks: realMarks(r),
      title: dotted(t('order.title'), groups), line: dotted(sites, faults, words, !!r.end && t('order.in_force'), r.order),
      news: dotted(sites, faults),
      next, actions: some<Action>(!isCalling && calling(r, open), close, lift).filter((a) => a !== next),
      history: [{ at: r.start, text: t('order.given', { by: writerOf(r.by) }) }],
      detail: () => h(OrderList, { order: r, unrecorded }),
      more: unrecorded ? undefined : () => h(FileButton, { thing: { kind: 'order', key: r.id }, title: `${r.order} ${groups}` }),
      attrs: { 'data-testid': `order-${r.id}`, 'data-order': r.end ? 'standing' : 'open' },
    }
  }
  return { kinds: ['order', 'standing'], rows: () => shown().map(row) }
}
