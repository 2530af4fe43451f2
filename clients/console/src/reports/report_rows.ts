import { useDuty } from '../duty/store'
import { i18n } from '../i18n'
import { openDialog } from '../queue/dialog'
import { dotted, kindName, type Action, type Drawer } from '../queue/matter'
import { useQueue } from '../queue/store'
import { minute } from '../ui/time'
import type { ID, QueuePart, ReportChain } from '../wire/types'
import ChainDialog from './ChainDialog.vue'
import { asks, dueOf } from './next'
import { useReports } from './store'
import { useUnarrived } from './unarrived'
import { notArrived } from './words'

const { t } = i18n.global

export function showChain(incident: ID): void {
  useReports().chosen = incident
  openDialog(ChainDialog)
}

const open = (incident: ID, key: string, testid: string): Action =>
  ({ label: t(key), testid, run: () => showChain(incident) })

/** Only the queue could tell that a report which waits has no casualties. */
const partOf = ({ incident, title, began, exercise }: ReportChain): QueuePart =>
  ({ kind: 'casualties', object: 'incident', key: incident, since: began, stage: 0, words: title, exercise })

/** Draws an incident whose own report is due. It joins the row of the incident's matter. */
export function useDeadlineRow(): Drawer {
  const [reports, duty, queue] = [useReports(), useDuty(), useQueue()]
  const draw: Drawer['draw'] = (parts) => {
    const [{ key: incident, words, kind }] = parts
    const chain = reports.chains.get(incident)
    const [due, isIncoming] = [chain && dueOf(chain), kind !== 'deadline']
    return {
      title: dotted(kindName({ kind: isIncoming ? 'report' : kind }), words), follows: true,
      tone: !chain || asks(chain, minute.value) ? 'waiting' : 'plain', attrs: { 'data-testid': `task-${incident}` },
      line: dotted(chain?.draft && t('reports.state_draft'), due && t(`reports.due_${due.what}`)),
      due: parts.find((p) => p.due)?.due,
      next: open(incident, chain?.waiting ? 'queue.open' : 'queue.report', 'reports-due'),
      actions: [{ label: t('duty.log'), run: () => { duty.shown = incident } }],
    }
  }
  const unlisted = () => reports.active.filter((c) => c.waiting && !queue.parts.some((p) => p.incident === c.incident))
  return { object: 'incident', draw, standIns: (isQueueUnknown) => (isQueueUnknown ? unlisted().map(partOf) : []) }
}

/** Draws a signed report that can't reach the site above. */
export function useUnarrivedRow(): Drawer {
  const unarrived = useUnarrived()
  const draw: Drawer['draw'] = ([{ key, incident = '', words, since, who }]) => {
    const report = unarrived.list.find((x) => x.report === key)
    const line = report ? notArrived(report) : t('warnings.row.sites', { sites: who })
    return {
      title: dotted(kindName({ kind: 'deadline' }), words), line, history: [{ at: since, text: line }],
      formerly: [incident], attrs: { 'data-testid': `task-${incident}` },
      next: open(incident, 'queue.report', 'reports-unarrived'),
    }
  }
  return { object: 'sent_report', draw }
}
