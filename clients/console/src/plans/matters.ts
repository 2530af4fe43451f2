import { i18n } from '../i18n'
import { openDialog } from '../queue/dialog'
import { dotted, type Drawer, type Matter, type Source } from '../queue/matter'
import { go } from '../ui/view'
import type { RunStep } from '../wire/types'
import AnswerDialog from './AnswerDialog.vue'
import { deadline } from './board'
import { usePlans } from './store'

const { t } = i18n.global

/** A row for each task of this person or position. */
export function useTaskMatters(): Source {
  const plans = usePlans()
  const taskRow = (step: RunStep): Matter => ({
    id: `task-${step.run}-${step.n}`, rank: 'deadline', tone: 'waiting', exercise: step.exercise,
    title: t('plans.your_task', { title: step.step.title }), line: step.step.text, since: step.began, due: deadline(step),
    next: { label: t('plans.report_done'), testid: 'task-answer', run: () => openDialog(AnswerDialog, { step }) },
  })
  const due = (step: RunStep) => deadline(step) ?? Number.MAX_SAFE_INTEGER
  return { rows: () => [...plans.tasks].sort((a, b) => due(a) - due(b)).map(taskRow) }
}

/** Draws a running plan's step that needs a dispatcher. Its item has the run's ID, and all such steps of the run. */
export function useStepRow(): Drawer {
  const plans = usePlans()
  const draw: Drawer['draw'] = ([step], { id, lead, parts }) => {
    if (step.key !== lead.key) return { title: step.words, line: '' }
    return {
      title: step.who, line: dotted(t('plans.steps_stuck', parts.length), step.words),
      next: { label: t('queue.open'), run: () => { plans.chosen = { kind: 'run', id }; go('plans') } },
      attrs: { 'data-testid': 'plan-stuck' },
    }
  }
  return { object: 'step', draw }
}
