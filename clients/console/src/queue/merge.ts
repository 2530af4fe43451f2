import { h } from 'vue'
import { dotted, some, urgency, type Action, type Matter } from './matter'

/** Makes one row of all that the sources say about one matter. The most urgent leads, and the others add to it. */
export function merge(all: Matter[]): Matter {
  if (all.length === 1) return all[0]
  const rows = [...all].sort((a, b) => urgency(b) - urgency(a) || Number(!!a.follows) - Number(!!b.follows))
  const [lead, ...others] = rows
  const { next } = lead
  const actions = some(...lead.actions ?? [], ...others.flatMap((m) => [m.next, ...m.actions ?? []]))
  const isFirst = (a: Action) => a.label !== next?.label && actions.find((b) => b.label === a.label) === a
  const untold = others.filter((m) => !m.history && !m.detail && !m.follows)
  return {
    ...lead, actions: actions.filter((a) => !a.opens && isFirst(a)),
    formerly: rows.flatMap((m) => m.formerly ?? []),
    history: [...rows.flatMap((m) => m.history ?? []), ...untold.map((m) => ({ at: m.since, text: dotted(m.title, m.line) }))]
      .sort((a, b) => (a.at ?? Number.MAX_SAFE_INTEGER) - (b.at ?? Number.MAX_SAFE_INTEGER)),
    detail: () => rows.map((m, i) => h('div', { ...i ? m.attrs : {}, key: m.attrs?.['data-testid'] ?? i }, [m.detail?.()])),
    more: rows.find((m) => m.more)?.more,
  }
}
