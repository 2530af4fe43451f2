import { expect, it } from 'vitest'
import { prefilled } from '../../src/reports/next'
import type { IncidentReports } from '../../src/wire/types'

const report = (number: number, signed: number, at: number, dead: number) =>
  ({ incoming: true, site: 3, stage: 'follow_up', number, signed, at, form: { counts: { dead } } })

it.each([
  ['together', [report(2, 20, 90, 31), report(1, 10, 90, 14)]],
  ['out of turn', [report(1, 10, 95, 14), report(2, 20, 90, 31)]],
  ['after our own later one', [report(1, 10, 95, 14), { ...report(0, 60, 50, 31), incoming: false }]],
  ['after our copy of an older one', [report(1, 10, 11, 1), report(2, 20, 95, 31), { ...report(0, 60, 50, 1), incoming: false }]],
  ['from a clock that was set back', [report(2, 5, 95, 31), report(1, 10, 90, 14)]],
  ['from a site that was restored', [report(1, 20, 95, 31), report(2, 10, 90, 14)]],
])('takes the latest death toll of reports that come %s', (_, reports) => {
  expect(prefilled({ incident: { began: 1 }, reports } as unknown as IncidentReports).counts).toEqual({ dead: 31 })
})
