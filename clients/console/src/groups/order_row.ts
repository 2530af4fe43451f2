import { h } from 'vue'
import { useDeliveries } from '../delivery/store'
import { reachWords } from '../delivery/summary'
import FileButton from '../duty/FileButton.vue'
import { i18n } from '../i18n'
import { realMarks } from '../plans/marked'
import { dotted, some, type Action, type Drawer } from '../queue/matter'
import { useQueue } from '../queue/store'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { ask } from '../ui/ask'
import { minute } from '../ui/time'
import { useWarnings } from '../warnings/store'
import { post } from '../wire/http'
import type { QueuePart, RollCall } from '../wire/types'
import { hasPeopleToCall, useCallLists } from './call_lists'
import { cutOffFrom, sitesLacking } from './cutoff'
import { nameOfOrder } from './order_name'
import OrderList from './OrderList.vue'
import { giverOf } from './giver'
import { asks, groupsOf, reached, stands, totalsOf } from './orders'
import { useOpenOrders } from './unrecorded'

const { t } = i18n.global

async function callOff(r: RollCall): Promise<void> {
  const question = some(!r.site && cutOffFrom(groupsOf(r)),
    t(r.site ? 'order.call_off_here' : 'order.call_off_sure', { order: nameOfOrder(r) }))
  if (await ask(question.join('\n'), t('order.call_off'), true)) await post(`/orders/${r.id}/call-off`, {})
}

/** An order as the server would list it. */
function partOf(r: RollCall): QueuePart {
  const { meant: total, confirmed } = totalsOf(r)
  return {
    kind: r.end ? 'standing' : 'order', object: 'order', key: r.id, since: r.start, stage: 0, exercise: r.exercise,
    count: total - confirmed, total,
  }
}

/** Draws an order, from when it is given until it is called off. */
export function useOrderRow(): Drawer {
  const [record, session, queue, orders] = [useRecord(), useSession(), useQueue(), useOpenOrders()]
  const [deliveries, warnings] = [useDeliveries(), useWarnings()]
  const byID = (id: string) => orders.all.find((r) => r.id === id)
  /** An order that a full disk has refused is never in the queue. */
  const standIns = (isQueueUnknown: boolean) => orders.all
    .filter((r) => r.order && (r.end ? stands(r, minute.value) : !r.called_off))
    .filter((r) => isQueueUnknown || orders.isUnrecorded(r.id)).map(partOf)
  const shown = () => [...new Set([...queue.parts, ...standIns(queue.isUnknown)]
    .flatMap((p) => (p.object === 'order' && byID(p.key)) || []))]
  const isAsking = (r: RollCall) => !r.end || asks(r, minute.value)
  const callLists = useCallLists(() => shown().filter((r) => isAsking(r) && !orders.isUnrecorded(r.id)).map((r) => r.id))
  deliveries.followAll(() => shown().map((r) => r.id))

  /** "All have confirmed" needs the delivery's summary too: the list has only the people known here. */
  function progress({ key, count: open = 0, total: all = 0 }: QueuePart) {
    const summary = deliveries.summaries.get(key)
    const { moved = 0, reporters } = summary?.totals ?? {}
    const done = !open && !!summary?.done
    const words = open ? t('order.some', { n: open, all }) : done && t('order.all', { all })
    return { open, done, sites: sitesLacking(summary), words: dotted(words, !!reporters && t('order.moved', { n: moved })) }
  }

  /** Closes the order's list, or ends the calls that have outlasted it. For another site's order, only ours end. */
  async function closeList(r: RollCall, state: string): Promise<void> {
    const question = some(state, r.site && reachWords.value.order.endOwnList, t('order.end_sure'))
    const path = r.end ? `/notices/${callLists.runningFor(r)?.id}/stop` : `/roll-calls/${r.id}/stop`
    if (await ask(question.join('\n'), t('order.end'), true)) await post(path, {})
  }

  function calling(r: RollCall, open: number): Action | false {
    const list = callLists.runningFor(r)
    if (list) return { label: t('order.call_list'), run: () => warnings.show(list.id, 'callboard') }
    return warnings.writes && isAsking(r) && !orders.isUnrecorded(r.id) && hasPeopleToCall(r, open)
      && { label: t('order.call_all'), testid: 'order-call-all', run: () => callLists.start(r) }
  }

  const draw: Drawer['draw'] = (parts) => {
    const part = parts.find((p) => p.kind !== 'overdue') ?? parts[0]
    const r = byID(part.key)
    if (!r) return { line: dotted(progress(part).words, part.words) } // its event is still to come
    const [{ open, done, sites, words }, unrecorded] = [progress(part), orders.isUnrecorded(r.id)]
    const groups = reached(groupsOf(r), record.patchOf).map(record.nameOf).join('、')
    const faults = r.end ? '' : dotted(r.unheard && t('order.unheard'), r.unwritten && t('order.unwritten'),
      unrecorded && t('order.unrecorded'))
    const isCalling = !r.end || !!callLists.runningFor(r)
    const close = isCalling && session.has('admit_call')
      && { label: t('order.end'), testid: 'order-end', run: () => closeList(r, dotted(sites, words)) }
    const lift = session.has('talk_anywhere') && !unrecorded
      && { label: t('order.call_off'), testid: 'order-call-off', run: () => callOff(r) }
    const next = (isCalling && calling(r, open)) || (r.end ? lift : done && close) || undefined
    return {
      tone: part.kind === 'order' || open || sites ? 'waiting' : 'plain', marks: realMarks(r),
      title: dotted(t('order.title'), groups), line: dotted(sites, faults, words, !!r.end && t('order.in_force'), r.order),
      news: dotted(sites, faults),
      next, actions: some<Action>(!isCalling && calling(r, open), close, lift).filter((a) => a !== next),
      history: [{ at: r.start, text: t('order.given', { by: giverOf(r) }) }],
      detail: () => h(OrderList, { order: r, unrecorded }),
      more: unrecorded ? undefined : () => h(FileButton, { thing: { kind: 'order', key: r.id }, title: `${r.order} ${groups}` }),
      attrs: { 'data-testid': `order-${r.id}`, 'data-order': r.end ? 'standing' : 'open' },
    }
  }
  return { object: 'order', draw, standIns }
}
