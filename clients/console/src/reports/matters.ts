import { computed } from 'vue'
import { useDuty } from '../duty/store'
import { i18n } from '../i18n'
import { openDialog } from '../queue/dialog'
import { dotted, kindName, type Action, type Matter, type Source } from '../queue/matter'
import { useQueue } from '../queue/store'
import { minute } from '../ui/time'
import type { ID, ReportChain } from '../wire/types'
import ChainDialog from './ChainDialog.vue'
import { asks, dueOf } from './next'
import { useReports } from './store'
import { useUnarrived, type Unarrived } from './unarrived'
import { deadlineOf, notArrived } from './words'

const { t } = i18n.global

export function showChain(incident: ID): void {
  useReports().chosen = incident
  openDialog(ChainDialog)
}

/** One row for each incident whose own report is due or stuck. It joins the row of the incident's matter. */
export function useReportMatters(): Source {
  const [queue, reports, unarrived, duty] = [useQueue(), useReports(), useUnarrived(), useDuty()]
  const items = computed(() => new Map(queue.items.flatMap((x) => x.parts.map((p) => [p.incident, x] as const))))
  const open = (incident: ID, key: string, testid?: string): Action =>
    ({ label: t(key), testid, run: () => showChain(incident) })
  const common = (incident: ID) => ({
    id: items.value.get(incident)?.id ?? incident, formerly: [incident], attrs: { 'data-testid': `task-${incident}` },
  })
  const log = (incident: ID): Action => ({ label: t('duty.log'), run: () => { duty.shown = incident } })

  const stuck = (x: Unarrived): Matter => ({
    ...common(x.incident), rank: 'report', tone: 'waiting', title: dotted(kindName({ kind: 'deadline' }), x.title),
    line: notArrived(x), since: x.signed, due: deadlineOf(x)?.at, exercise: reports.chains.get(x.incident)?.exercise,
    next: open(x.incident, 'queue.report', 'reports-unarrived'), history: [{ at: x.signed, text: notArrived(x) }],
  })
  /** A chain's own event is enough, so a report is in sight even if the queue can't be read. */
  function chainRow(c: ReportChain): Matter {
    const due = dueOf(c)
    const kind = c.waiting ? 'report' : 'deadline'
    const rank = c.waiting && queue.failed ? 'casualties' : kind // only the queue could tell that it has none
    return {
      ...common(c.incident), rank, tone: 'waiting', title: dotted(kindName({ kind }), c.title), follows: true,
      line: dotted(c.draft && t('reports.state_draft'), due && t(`reports.due_${due.what}`)),
      since: c.began, due: due?.at, exercise: c.exercise,
      next: open(c.incident, c.waiting ? 'queue.open' : 'queue.report', 'reports-due'), actions: [log(c.incident)],
    }
  }
  return {
    kinds: ['deadline'],
    rows: () => [
      ...unarrived.cutOff.map(stuck),
      ...reports.active.filter((c) => asks(c, minute.value)).map(chainRow),
    ],
  }
}
