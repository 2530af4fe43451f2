import { expect, it } from 'vitest'
import { distinctNames, shortCode } from '../../src/warnings/division'

it('tells divisions of the same name apart', () => {
  const names: Record<string, string> = {
    '331124100000': '古市镇', '331124100201': '上河村', '331124001201': '上河村', '331124100202': '下河村',
  }
  const label = distinctNames(Object.keys(names), (code) => names[code] ?? shortCode(code))
  expect(Object.keys(names).map(label).sort())
    .toEqual(['上河村 (331124001201)', '上河村 (古市镇 331124100201)', '下河村', '古市镇'])
})
