import { h } from 'vue'
import { reachWords } from '../delivery/summary'
import { useFloor } from '../floor/store'
import { showHealth } from '../health/address'
import { i18n } from '../i18n'
import { askInbox } from '../record/inbox'
import PersonName from '../people/PersonName.vue'
import { realMarks } from '../plans/marked'
import { openDialog } from '../queue/dialog'
import { dotted, some, type Matter, type Source } from '../queue/matter'
import { useQueue } from '../queue/store'
import { inBook } from '../record/find'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { nameWithSite } from '../sites/person'
import { backupNote } from '../status/restore'
import { clock, now } from '../ui/time'
import CallListDialog from '../warnings/CallListDialog.vue'
import type { RollCall } from '../wire/types'
import { useLaterTexts } from './later'
import { useLeftOut } from './leftout'
import { aimAt } from './muster'
import OrderDialog from './OrderDialog.vue'
import { useOrdered } from './ordered'
import { giverOf } from './giver'
import { groupsOf } from './orders'
import { useOpenOrders } from './unrecorded'

// The rows about groups and orders that only this console knows of.

const { t } = i18n.global

/** The orders that this user has to confirm. Their line begins with what has followed them. */
export function useOrderedMatters(): Source {
  const [ordered, record, session, queue] = [useOrdered(), useRecord(), useSession(), useQueue()]
  const inbox = useLaterTexts(() => ordered.open.map((r) => r.id).join(), async (ids) => (ids ? askInbox() : []))
  function line(r: RollCall): string {
    const item = inbox.value?.find((x) => x.kind === 'order' && x.order === r.id)
    const later = (item?.later ?? []).map((x) => some(x.groups, t('order.followed_here', { ...x, at: clock(x.at) })).join(' '))
    const [note, group] = [backupNote(r.start), (r.group ? groupsOf(r) : [session.unit]).map(record.nameOf).join('、')]
    return some(note && t(`ordered.${note}`), item?.more_later && t('order.more_followed'), ...later,
      t('ordered.by', { by: giverOf(r), group })).join('\n')
  }
  return {
    rows: () => ordered.open.map((r) => ({
      ...queue.idsOf(r.id), rank: 'own', tone: 'life', readFirst: true, since: r.start, exercise: r.exercise,
      marks: realMarks(r), title: dotted(t('order.title'), r.order), line: line(r), attrs: { 'data-testid': 'ordered' },
      next: { label: t('ordered.confirm'), testid: 'ordered-confirm', run: () => ordered.confirm(r) },
    })),
  }
}

/** The orders that were lost, because their node failed before recording them. */
export function useLostOrderMatters(): Source {
  const orders = useOpenOrders()
  return {
    rows: () => orders.lost.map((r) => {
      const line = reachWords.value.order.lost(clock(r.start), r.order ?? '')
      return {
        id: `lost-${r.id}`, rank: 'order', tone: 'waiting', title: t('order.lost'), line, news: line, since: r.start,
        exercise: r.exercise, attrs: { 'data-testid': 'order-lost' },
        next: { label: t('order.again'), run: () => openDialog(OrderDialog, { to: groupsOf(r), words: r.order }) },
        actions: [{ label: t('queue.close'), run: () => orders.dismiss(r.id) }],
      }
    }),
  }
}

/** The people who were meant for a temporary group, but aren't in it. */
export function useLeftOutMatters(): Source {
  const [leftOut, session] = [useLeftOut(), useSession()]
  return {
    rows: () => (session.has('patch') ? leftOut.unseen : []).map((group) => {
      const [title, toCall] = [t('temporary.left_out', { n: group.units.length, name: group.name }), group.units.filter(inBook)]
      const [next, ...actions] = some(
        toCall.length && { label: t('order.call_all'), run: () => openDialog(CallListDialog, { units: toCall }) },
        { label: t('queue.close'), run: () => { leftOut.dismiss([group.number]) } })
      return {
        id: `left-out-${group.number}`, rank: 'order', tone: 'waiting', title, line: t('temporary.reach_them'), news: title,
        next, actions, attrs: { 'data-testid': 'left-out' },
        detail: () => h('p', { class: 'row' }, group.units.map((unit) => h(PersonName, { unit, name: nameWithSite(unit) }))),
      }
    }),
  }
}

const UNHEARD_MS = 3 * 60_000

/** The radios that talked while the floor was taken. Their users can't know that nobody heard them. */
export function useUnheardMatters(): Source {
  const [floor, record] = [useFloor(), useRecord()]
  return {
    rows: () => [...floor.states].flatMap(([talk, { unheard, unheard_at: at }]): Matter[] => {
      if (!at || now.value - at >= UNHEARD_MS) return []
      const title = t('groups.unheard', { name: unheard?.join('、') })
      return [{
        id: `unheard-${talk}`, rank: 'text', tone: 'waiting', title, line: record.nameOf(Number(talk)), news: title, since: at,
        next: { label: t('groups.ask_again'), run: () => aimAt(Number(talk)) }, attrs: { 'data-testid': 'unheard' },
      }]
    }),
  }
}

/** One row for the edits of shared groups that wait for a decision, or were refused. */
export function useGroupEditMatters(): Source {
  const record = useRecord()
  function rows(): Matter[] {
    const n = [...record.requests.values()].filter((r) => r.state === 'pending').length
      + [...record.overlays.values()].filter((o) => o.state === 'refused').length
    const next = { label: t('notice.do_health'), run: () => { showHealth('sites') } }
    return n ? [{ id: 'group edits', rank: 'other', tone: 'plain', title: t('links.edits', n), next }] : []
  }
  return { rows }
}
