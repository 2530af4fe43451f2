import { seenOf } from '../alerts/presses'
import { useAlerts } from '../alerts/store'
import { i18n } from '../i18n'
import { useOutside } from '../messages/outside'
import { useMessages } from '../messages/store'
import { useQueue } from '../queue/store'
import { useRecord } from '../record/store'
import { postWithUndo } from '../ui/undo'
import { WireError, post } from '../wire/http'
import type { Alert, Message, QueuePart } from '../wire/types'
import { useOpenMatters, type OpenMatter } from './open'

/** A part's message, if this page has it. */
export const messageOf = ({ key }: QueuePart): Message | undefined =>
  useRecord().messages.get(key) ?? useMessages().held.get(key)

/** Takes a matter with all that its row shows. If somebody answers for it already, this only reads what is new. */
export async function take({ lead, alerts, unread }: OpenMatter): Promise<void> {
  // An alert's own route also works while only one node holds it.
  const raised = alerts.filter((a) => a.state === 'raised')
  await Promise.all(raised.map(useAlerts().ack))
  if (!lead.matter) {
    await Promise.all(unread.flatMap((p) => messageOf(p) ?? []).map(useOutside().read))
    return
  }
  await post(`/matters/${lead.matter}/take`, { news: lead.news }).catch((err: unknown) => {
    if (!(raised.length && err instanceof WireError && err.reason === 'matter_unknown')) throw err
  })
  void useQueue().load()
}

/** Takes the matter of an alert that nobody has taken. */
export async function takeAlert(a: Alert): Promise<void> {
  const matter = useOpenMatters().having(a.id)
  if (a.state === 'raised') await (matter ? take(matter) : useAlerts().ack(a))
}

/** Reads one text of the gathered row. */
export async function readText(p: QueuePart): Promise<void> {
  const m = messageOf(p)
  await (m ? useOutside().read(m) : post(`/matters/${p.matter}/take`, { news: p.news }))
}

/** Passes a matter to a colleague, or without one to this user. */
export async function pass({ lead }: OpenMatter, to?: string): Promise<void> {
  await post(`/matters/${lead.matter}/pass`, { to })
  void useQueue().load()
}

export const canEnd = (x: OpenMatter): boolean => !!x.lead.matter || x.alerts.length > 0

/** Ends a matter as this desk has seen it. The server refuses if something unread has come meanwhile. */
export function end({ lead, alerts }: OpenMatter, what: string, result: string): void {
  const [path, seen] = lead.matter
    ? [`/matters/${lead.matter}/end`, { news: lead.news }]
    : [`/alerts/${alerts[0].id}/clear`, seenOf(alerts[0])]
  const words = i18n.global.t('matter.ending', { what, result })
  postWithUndo({ about: `${path} ${JSON.stringify(seen)}`, path, body: { result, ...seen }, words })
}
