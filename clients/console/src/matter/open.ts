import { defineStore } from 'pinia'
import { computed } from 'vue'
import { isInMatter, isNew } from '../queue/matter'
import { useQueue } from '../queue/store'
import { useRecord } from '../record/store'
import type { Alert, QueueItem, QueuePart } from '../wire/types'
import { earlyItems } from './early'

/** An item that is a matter, with what its alerts' events have told since the queue was read. */
export interface OpenMatter extends QueueItem {
  /** Its open alerts, the untaken ones first. */
  alerts: Alert[]
  /** Who answers for it, unless it waits. */
  taker?: string
  waits: boolean
  /** The parts that nobody here has seen. */
  unread: QueuePart[]
  /** Somebody has ended it elsewhere, so it needs only reading. */
  settled: boolean
}

/** Ordinary texts and missed calls share one item, though each writer has a matter of their own. */
export const isGathered = ({ state, lead }: QueueItem): boolean =>
  !state && lead.object !== 'alert' && (lead.kind === 'text' || lead.kind === 'missed_call')

function withEvents(x: QueueItem): OpenMatter[] {
  const record = useRecord()
  const keys = new Set([...x.parts.filter((p) => p.object === 'alert').map((p) => p.key), x.alert ?? ''])
  const alerts = [...keys].flatMap((id) => record.alerts.get(id) ?? []).filter((a) => a.state !== 'cleared')
    .sort((a, b) => Number(b.state === 'raised') - Number(a.state === 'raised'))
  if (x.parts.every((p) => !p.over && record.alerts.get(p.key)?.state === 'cleared')) return []
  const sounds = alerts.at(0)?.state === 'raised'
  const taken = alerts.find((a) => a.state === 'acknowledged')
  const taker = sounds ? undefined : x.lead.taken_by ?? taken?.acked_by
  const settled = !!x.ended_by && !alerts.length
  const isTakenSince = (p: QueuePart) => !p.taken_by && alerts.some((a) => a.id === p.key && a.state !== 'raised')
  return [{
    ...x, alerts, taker, settled, waits: sounds || !(taker || taken || settled),
    unread: x.parts.filter((p) => isNew(p) && !isTakenSince(p)),
  }]
}

/** The open matters in the server's order. The queue, the hand-over and the duty log all show this list. */
export const useOpenMatters = defineStore('open matters', () => {
  const queue = useQueue()
  const list = computed(() => [...queue.items.filter((x) => isInMatter(x.lead)), ...earlyItems()]
    .flatMap(withEvents))

  /** The matter that has a part. For a gathered item, that is the share of the part's sender. */
  function having(key: string): OpenMatter | undefined {
    const x = list.value.find(({ parts }) => parts.some((p) => p.key === key))
    const lead = x?.parts.find((p) => p.key === key)
    if (!x || !lead || !isGathered(x)) return x
    const isOwn = (p: QueuePart) => (lead.matter ? p.matter === lead.matter : p === lead)
    return { ...x, lead, alerts: [], parts: x.parts.filter(isOwn), unread: x.unread.filter(isOwn) }
  }
  return { list, having }
})
